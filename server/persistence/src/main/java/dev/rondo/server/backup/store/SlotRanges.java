package dev.rondo.server.backup.store;

import dev.rondo.server.keyspace.KeySlot;
import java.io.IOException;
import java.util.BitSet;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sets of slots as text, such as {@code 0-99,200}. Pure functions. */
public final class SlotRanges {
    private static final Pattern RANGE = Pattern.compile("(\\d{1,5})(?:-(\\d{1,5}))?");

    private SlotRanges() {}

    public static BitSet all() {
        BitSet all = new BitSet();
        all.set(0, KeySlot.SLOTS);
        return all;
    }

    public static String format(BitSet slots) {
        StringJoiner text = new StringJoiner(",");
        int first = slots.nextSetBit(0);
        while (first >= 0) {
            int last = slots.nextClearBit(first) - 1;
            text.add(first == last ? Integer.toString(first) : first + "-" + last);
            first = slots.nextSetBit(last + 1);
        }
        return text.toString();
    }

    public static BitSet parse(String text) throws IOException {
        BitSet slots = new BitSet();
        for (String each : text.isEmpty() ? new String[0] : text.split(",", KeySlot.SLOTS)) {
            Matcher range = RANGE.matcher(each);
            if (!range.matches()) {
                throw new IOException("invalid range of slots");
            }
            int first = Integer.parseInt(range.group(1));
            int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
            if (first > last || last >= KeySlot.SLOTS) {
                throw new IOException("invalid range of slots");
            }
            slots.set(first, last + 1);
        }
        return slots;
    }
}
