package dev.rondo.server.psync;

import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.Locale;

/**
 * A command of a replication stream.
 *
 * @param database the database in which it runs
 */
public record SourceCommand(int database, byte[]... arguments) {
    private static final int MAX_WORD_BYTES = 64;

    public static SourceCommand of(int database, String name, byte[]... rest) {
        byte[][] arguments = new byte[rest.length + 1][];
        arguments[0] = Ascii.bytes(name);
        System.arraycopy(rest, 0, arguments, 1, rest.length);
        return new SourceCommand(database, arguments);
    }

    /**
     * The command that gives a key its value.
     *
     * @param expireAtMs Unix time in milliseconds, or a negative number for none
     */
    public static SourceCommand restore(int database, byte[] key, long expireAtMs, byte[] payload) {
        byte[] expiry = Ascii.decimal(Math.max(0, expireAtMs));
        return of(database, "RESTORE", key, expiry, payload, Ascii.bytes("REPLACE"), Ascii.bytes("ABSTTL"));
    }

    /** The name in upper case. */
    public String name() {
        return word(0);
    }

    /** An argument in upper case, cut to the length of a keyword; empty if there is none. */
    public String word(int index) {
        byte[] bytes = index < arguments.length ? arguments[index] : new byte[0];
        return Ascii.string(Arrays.copyOf(bytes, Math.min(bytes.length, MAX_WORD_BYTES)))
                .toUpperCase(Locale.ROOT);
    }

    public byte[] argument(int index) {
        return arguments[index];
    }

    /** Whether the command is a message for subscribers. */
    public boolean isMessage() {
        return arguments.length == 3 && (name().equals("PUBLISH") || name().equals("SPUBLISH"));
    }

    /** Whether the command only tells the replicas of a cluster who owns a slot, or gets it. */
    boolean isSlotChange() {
        return name().equals("CLUSTER") && (word(1).equals("SETSLOT") || word(1).equals("SYNCSLOTS"));
    }

    /** A copy with one other argument. */
    public SourceCommand with(int index, byte[] argument) {
        byte[][] copy = arguments.clone();
        copy[index] = argument;
        return new SourceCommand(database, copy);
    }
}
