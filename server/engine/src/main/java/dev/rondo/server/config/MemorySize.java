package dev.rondo.server.config;

import java.util.Locale;

/** Amounts of memory in the format of redis.conf. */
final class MemorySize {
    private MemorySize() {}

    /**
     * Parses "100", "1k" (1000), "1kb" (1024), "1m", "1mb", "1g" or "1gb" into bytes. As in Redis, a missing number
     * means 0.
     *
     * @throws NumberFormatException if the text has another format
     * @throws ArithmeticException if the amount is too large
     */
    static long parse(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        int digits = 0;
        while (digits < lower.length() && lower.charAt(digits) >= '0' && lower.charAt(digits) <= '9') {
            digits++;
        }
        long number = digits == 0 ? 0 : Long.parseLong(lower.substring(0, digits));
        long unit = switch (lower.substring(digits)) {
            case "", "b" -> 1L;
            case "k" -> 1_000L;
            case "kb" -> 1L << 10;
            case "m" -> 1_000_000L;
            case "mb" -> 1L << 20;
            case "g" -> 1_000_000_000L;
            case "gb" -> 1L << 30;
            default -> throw new NumberFormatException(text);
        };
        return Math.multiplyExact(number, unit);
    }

    /** Formats the amount in the largest unit that divides it. */
    static String format(long bytes) {
        if (bytes == 0 || bytes % (1 << 10) != 0) {
            return Long.toString(bytes);
        }
        if (bytes % (1 << 20) != 0) {
            return (bytes >> 10) + "kb";
        }
        return bytes % (1 << 30) != 0 ? (bytes >> 20) + "mb" : (bytes >> 30) + "gb";
    }
}
