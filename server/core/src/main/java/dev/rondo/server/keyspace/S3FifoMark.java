package dev.rondo.server.keyspace;

/**
 * The use mark of a key under {@code allkeys-s3fifo}. Pure functions. From the highest bit down, it has:
 *
 * <ul>
 *   <li>a tag of 3 bits, which makes the mark a time long ago for {@link LruLfuClock};
 *   <li>1 bit for the queue;
 *   <li>2 bits for the uses;
 *   <li>26 bits for the time at which the key entered its queue. They repeat after 12 days.
 * </ul>
 *
 * <p>A mark without the tag comes from another policy or a full sync. It means an unused key that is the oldest of the
 * small queue.
 */
public final class S3FifoMark {
    private static final int TIME_BITS = 26;
    private static final int TIME_MASK = (1 << TIME_BITS) - 1;
    private static final int MAX_USES = 3;
    private static final int MAIN = 1 << 28;
    private static final int TAG = 1 << 29;
    private static final long TICK_MS = 16;
    /** Another thread can have read the clock later. Its keys must not seem 12 days old. */
    private static final long MAX_AHEAD_MS = 60_000;

    private S3FifoMark() {}

    /** The mark of a key that enters the small queue now. */
    static int inSmall(int uses, long nowMs) {
        return TAG | Math.min(uses, MAX_USES) << TIME_BITS | ticks(nowMs);
    }

    /** The mark of a key that enters the main queue now. */
    public static int inMain(int uses, long nowMs) {
        return MAIN | inSmall(uses, nowMs);
    }

    /** The mark after one more use. The key keeps its place. */
    static int used(int mark, long nowMs) {
        if (!hasTag(mark)) {
            return inSmall(1, nowMs);
        }
        return uses(mark) == MAX_USES ? mark : mark + (1 << TIME_BITS);
    }

    public static boolean isInMain(int mark) {
        return hasTag(mark) && (mark & MAIN) != 0;
    }

    /** From 0 to 3. */
    public static int uses(int mark) {
        return hasTag(mark) ? mark >>> TIME_BITS & MAX_USES : 0;
    }

    /** The place in the queue. An older key has a lower one. Not negative. */
    static int position(int mark, long nowMs) {
        return hasTag(mark) ? mark - ticks(nowMs + MAX_AHEAD_MS) & TIME_MASK : 0;
    }

    private static boolean hasTag(int mark) {
        return (mark & -TAG) == TAG;
    }

    private static int ticks(long nowMs) {
        return (int) (nowMs / TICK_MS) & TIME_MASK;
    }
}
