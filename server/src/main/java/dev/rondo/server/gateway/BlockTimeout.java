package dev.rondo.server.gateway;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.resp.Ascii;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Pattern;

/** The timeout of BLPOP or a similar command. A command that follows its slot waits only for the rest of its time. */
final class BlockTimeout {
    private static final int NONE = -1;
    private static final Pattern MILLISECONDS = Pattern.compile("[1-9]\\d{0,14}");
    private static final Pattern SECONDS = Pattern.compile("\\d{1,12}(\\.\\d{1,20})?");

    private BlockTimeout() {}

    /** Returns the command with a shorter timeout. A timeout stays as it is if it is 0 or no plain decimal number. */
    static byte[][] shortened(byte[][] command, long waitedMs) {
        return switch (Ascii.string(command[0]).toLowerCase(Locale.ROOT)) {
            case "xread", "xreadgroup" -> shortenedAt(blockOption(command), false, command, waitedMs);
            case "blmpop", "bzmpop" -> shortenedAt(1, true, command, waitedMs);
            default -> shortenedAt(command.length - 1, true, command, waitedMs);
        };
    }

    private static byte[][] shortenedAt(int index, boolean isInSeconds, byte[][] command, long waitedMs) {
        String text = index == NONE ? "" : Ascii.string(command[index]);
        boolean isPlain = (isInSeconds ? SECONDS : MILLISECONDS).matcher(text).matches();
        int scale = isInSeconds ? 3 : 0;
        long timeoutMs = isPlain ? new BigDecimal(text).movePointRight(scale).longValue() : 0;
        if (timeoutMs == 0) {
            return command;
        }
        long restMs = Math.max(1, timeoutMs - waitedMs); // 0 would wait without end
        byte[][] shorter = command.clone();
        shorter[index] = Ascii.bytes(BigDecimal.valueOf(restMs, scale).toPlainString());
        return shorter;
    }

    /** The index of the value of BLOCK, or {@link #NONE}. */
    private static int blockOption(byte[][] command) {
        int found = NONE;
        for (int i = 1; i < command.length - 1 && !Arguments.is(command[i], "streams"); i++) {
            if (Arguments.is(command[i], "group")) {
                i += 2;
            } else if (Arguments.is(command[i], "block")) {
                found = ++i;
            }
        }
        return found;
    }
}
