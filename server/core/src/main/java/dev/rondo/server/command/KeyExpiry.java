package dev.rondo.server.command;

import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;

/** Sets, removes and checks the expiry of keys for all commands, and propagates the changes. */
public final class KeyExpiry {
    /** The name of the effect that deletes keys. */
    public static final byte[] DEL = Ascii.bytes("DEL");

    private static final byte[] PEXPIREAT = Ascii.bytes("PEXPIREAT");
    private static final byte[] PERSIST = Ascii.bytes("PERSIST");
    private static final long MS_PER_SECOND = 1000;

    private KeyExpiry() {}

    /** Sets the expiry, in Unix milliseconds. */
    public static void set(Call call, Entry entry, long atMs) {
        call.keys().expireAt(entry, atMs);
        call.events().publish(EventClass.GENERIC, "expire", entry);
        call.effects().propagate(PEXPIREAT, entry.name(), Ascii.decimal(atMs));
    }

    /** Removes the expiry; false if there is none. */
    public static boolean remove(Call call, Entry entry) {
        if (!entry.hasExpiry()) {
            return false;
        }
        call.keys().expireAt(entry, Entry.NO_EXPIRY);
        call.events().publish(EventClass.GENERIC, "persist", entry);
        call.effects().propagate(PERSIST, entry.name());
        return true;
    }

    /**
     * Converts a positive time or duration to Unix milliseconds.
     *
     * @param seconds whether the value is in seconds, not milliseconds
     * @param absolute whether the value is a time, not a duration
     * @throws CommandException if the value is not positive, or too large
     */
    public static long toUnixMs(Call call, long value, boolean seconds, boolean absolute) {
        if (value <= 0 || seconds && value > Long.MAX_VALUE / MS_PER_SECOND) {
            throw invalidTime(call);
        }
        long atMs = seconds ? value * MS_PER_SECOND : value;
        atMs = absolute ? atMs : atMs + call.agreedNowMs();
        if (atMs <= 0) {
            throw invalidTime(call);
        }
        return atMs;
    }

    /** The error for an expiry that is out of range. */
    public static CommandException invalidTime(Call call) {
        return new CommandException("ERR invalid expire time in '" + call.spec().fullName() + "' command");
    }
}
