package dev.rondo.server.keyspace;

/**
 * The LRU field of a key under {@code allkeys-s3fifo}. Pure functions. From the highest bit down, it has:
 *
 * <ul>
 *   <li>a tag of 3 bits, which makes the field a time long ago for {@link LruLfuClock};
 *   <li>1 bit for the queue;
 *   <li>2 bits for the uses;
 *   <li>26 bits for the time at which the key entered its queue. They repeat after 12 days.
 * </ul>
 *
 * <p>A field without the tag comes from another policy or a full sync. It means an unused key that is the oldest of the
 * small queue.
 */
public final class S3FifoField {
    private static final int TIME_BITS = 26;
    private static final int TIME_MASK = (1 << TIME_BITS) - 1;
    private static final int MAX_USES = 3;
    private static final int MAIN = 1 << 28;
    private static final int TAG = 1 << 29;
    private static final long TICK_MS = 16;
    /** Another thread can have read the clock later. Its keys must not seem 12 days old. */
    private static final long MAX_AHEAD_MS = 60_000;

    private S3FifoField() {}

    /** The field of a key that enters the small queue now. */
    static int inSmall(int uses, long nowMs) {
        return TAG | Math.min(uses, MAX_USES) << TIME_BITS | ticks(nowMs);
    }

    /** The field of a key that enters the main queue now. */
    public static int inMain(int uses, long nowMs) {
        return MAIN | inSmall(uses, nowMs);
    }

    /** The field after one more use. The key keeps its place. */
    static int used(int field, long nowMs) {
        if (!hasTag(field)) {
            return inSmall(1, nowMs);
        }
        return uses(field) == MAX_USES ? field : field + (1 << TIME_BITS);
    }

    public static boolean isInMain(int field) {
        return hasTag(field) && (field & MAIN) != 0;
    }

    /** From 0 to 3. */
    public static int uses(int field) {
        return hasTag(field) ? field >>> TIME_BITS & MAX_USES : 0;
    }

    /** The place in the queue. An older key has a lower one. Not negative. */
    public static int position(int field, long nowMs) {
        return hasTag(field) ? field - ticks(nowMs + MAX_AHEAD_MS) & TIME_MASK : 0;
    }

    private static boolean hasTag(int field) {
        return (field & -TAG) == TAG;
    }

    private static int ticks(long nowMs) {
        return (int) (nowMs / TICK_MS) & TIME_MASK;
    }
}
