package dev.rondo.server.types.stream;

import dev.rondo.server.encoding.ObjectSize;

/** A consumer in a group, with the entries that are pending for it. */
public final class StreamConsumer {
    /** The time of a consumer that never received an entry. */
    public static final long NEVER = -1;

    static final long BYTES = ObjectSize.of(2 * ObjectSize.REFERENCE + 2 * 8);

    private final byte[] name;
    final PendingEntries pending = new PendingEntries();
    private long seenAtMs;
    private long activeAtMs = NEVER;

    StreamConsumer(byte[] name, long seenAtMs) {
        this.name = name;
        this.seenAtMs = seenAtMs;
    }

    public byte[] name() {
        return name;
    }

    /** The entries that were delivered to the consumer and are not acknowledged. They are also pending in the group. */
    public PendingEntries pending() {
        return pending;
    }

    /** The Unix time in milliseconds at which the consumer last asked for entries. */
    public long seenAtMs() {
        return seenAtMs;
    }

    /** The Unix time in milliseconds at which the consumer last received entries, or {@link #NEVER}. */
    public long activeAtMs() {
        return activeAtMs;
    }

    public void seen(long atMs) {
        seenAtMs = atMs;
    }

    public void active(long atMs) {
        activeAtMs = atMs;
    }
}
