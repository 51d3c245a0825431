package dev.rondo.server.gateway;

import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A command on several keys as one command for each slot, and the reply to it from the replies to these. The commands
 * run independently, so others can see some of them done and others not. Immutable.
 *
 * @param parts the commands, one for each slot, in the order of their first keys
 * @param partOfKey for each key of the whole command, the index of its part; callers must not change it
 * @param kind how the reply is made
 */
record Split(List<Part> parts, int[] partOfKey, Kind kind) {
    /** The forms of commands that can be split. */
    enum Kind {
        /** MGET: keys; an array with a value for each key. */
        VALUES(1),
        /** MSET: keys and values; OK. */
        PAIRS(2),
        /** DEL, UNLINK: keys; the number of removed ones. */
        REMOVAL(1),
        /** EXISTS, TOUCH: keys; their number. */
        COUNT(1);

        final int step;

        Kind(int step) {
            this.step = step;
        }
    }

    /** The command for one slot. */
    record Part(int slot, byte[][] arguments) {}

    /**
     * Splits a command by slot. Its arguments must be keys, or pairs of a key and a value. Most parts have only one
     * key, so a list for each part would be wasteful. Arrays of numbers describe the parts instead.
     */
    static Split of(Kind kind, byte[][] arguments) {
        int keys = (arguments.length - 1) / kind.step;
        int[] partOfKey = new int[keys];
        int[] slots = new int[Math.min(keys, KeySlot.SLOTS)]; // by part
        int[] sizes = new int[slots.length]; // by part: the arguments, without the command's name
        int[] table = new int[4 * Integer.highestOneBit(slots.length)]; // a hash table of parts plus 1, by slot
        int count = 0;
        for (int key = 0; key < keys; key++) {
            int slot = KeySlot.of(arguments[1 + key * kind.step]);
            int at = slot & (table.length - 1);
            while (table[at] != 0 && slots[table[at] - 1] != slot) {
                at = (at + 1) & (table.length - 1);
            }
            if (table[at] == 0) {
                slots[count++] = slot;
                table[at] = count;
            }
            partOfKey[key] = table[at] - 1;
            sizes[partOfKey[key]] += kind.step;
        }
        List<Part> parts = new ArrayList<>(count);
        for (int part = 0; part < count; part++) {
            byte[][] own = new byte[1 + sizes[part]][];
            own[0] = arguments[0];
            parts.add(new Part(slots[part], own));
        }
        for (int i = keys * kind.step; i > 0; i--) { // each part is filled from its end
            int part = partOfKey[(i - 1) / kind.step];
            parts.get(part).arguments[sizes[part]--] = arguments[i];
        }
        return new Split(parts, partOfKey, kind);
    }

    /** The reply to the whole command. */
    byte[] merge(List<byte[]> replies) {
        return switch (kind) {
            case VALUES -> replies.stream().filter(Replies::isError).findFirst().orElseGet(() -> values(replies));
            case PAIRS -> Merge.FIRST.ofAll(replies);
            case REMOVAL -> Merge.REMOVED.ofAll(replies);
            case COUNT -> Merge.SUM.ofAll(replies);
        };
    }

    /** Copies each value once, from the reply to its part to its place in the whole reply. */
    private byte[] values(List<byte[]> replies) {
        byte[] header = Ascii.bytes("*" + partOfKey.length + "\r\n");
        int[] next = new int[replies.size()]; // by part: where its next value starts
        int sizeBytes = header.length;
        for (int part = 0; part < next.length; part++) {
            next[part] = Replies.lineEnd(replies.get(part), 0);
            sizeBytes = Math.addExact(sizeBytes, replies.get(part).length - next[part]);
        }
        byte[] whole = Arrays.copyOf(header, sizeBytes);
        int at = header.length;
        for (int part : partOfKey) {
            byte[] reply = replies.get(part);
            int length = Replies.stringEnd(reply, next[part]) - next[part];
            System.arraycopy(reply, next[part], whole, at, length);
            next[part] += length;
            at += length;
        }
        return whole;
    }
}
