package dev.rondo.server.metrics;

import dev.rondo.server.resp.OneLine;

/** Collects the lines of INFO. No name or value can add a line or a field. Confined to one thread. */
public final class InfoText {
    private static final String[] UNITS = {"B", "K", "M", "G", "T", "P"};

    private final StringBuilder text = new StringBuilder(8192);

    void section(String title) {
        if (!text.isEmpty()) {
            text.append("\r\n");
        }
        text.append("# ").append(title).append("\r\n");
    }

    public InfoText field(String name, String value) {
        begin(name).append(OneLine.field(value, "")).append("\r\n");
        return this;
    }

    public InfoText field(String name, long value) {
        begin(name).append(value).append("\r\n");
        return this;
    }

    private StringBuilder begin(String name) {
        return text.append(OneLine.field(name, "#:")).append(':');
    }

    /** A flag: 1 or 0. */
    public InfoText field(String name, boolean value) {
        return field(name, value ? 1 : 0);
    }

    /** A number with {@code decimals} digits behind the point. */
    public InfoText field(String name, double value, int decimals) {
        return field(name, decimal(value, decimals));
    }

    /** Rounds to one or more decimals. {@code String.format} would take longer than the rest of a section. */
    public static String decimal(double value, int decimals) {
        long scale = (long) Math.pow(10, decimals);
        long scaled = Math.round(Math.abs(value) * scale);
        return (value < 0 ? "-" : "") + scaled / scale + "."
                + Long.toString(scale + scaled % scale).substring(1);
    }

    /** An amount of memory: the bytes, and a second field {@code name_human} with a unit. */
    public InfoText bytes(String name, long value) {
        return field(name, value).field(name + "_human", human(value));
    }

    /** Formats bytes with a unit in powers of 1024: "512B", "1.50K", "2.00G". */
    public static String human(long bytes) {
        if (bytes < 1024) {
            return bytes + "B";
        }
        double value = bytes;
        int unit = 0;
        while (value >= 1024 && unit < UNITS.length - 1) {
            value /= 1024;
            unit++;
        }
        return decimal(value, 2) + UNITS[unit];
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
