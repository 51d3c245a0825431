package dev.rondo.raft.core;

import java.util.ArrayDeque;

/**
 * What a leader knows about one follower. While it looks for the last entry that both logs share, and after a loss, it
 * has one message on the way. Otherwise it sends ahead, up to a limit.
 */
final class Progress {
    /** A message gets one more tick for each so many bytes, before it counts as lost. */
    private static final long BYTES_PER_TICK = 512 * 1024;

    /** A message that was not acknowledged yet, with its last index and the time that it may take. */
    private record Sent(long lastIndex, long maxTicks) {}

    private final RaftOptions options;
    private long matchIndex = Snapshot.NOTHING.index();
    private long nextIndex;
    private boolean isProbing = true;
    private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();

    private int stalledTicks;
    private int silentTicks;
    private long round;

    Progress(long nextIndex, RaftOptions options) {
        this.nextIndex = nextIndex;
        this.options = options;
    }

    /** The end of what the follower has on disk and shares with the leader, as far as known. */
    long matchIndex() {
        return matchIndex;
    }

    /** The next entry to send. */
    long nextIndex() {
        return nextIndex;
    }

    /** Ticks since the follower's last message. */
    int silentTicks() {
        return silentTicks;
    }

    /** The newest round of confirmations that the follower has answered. */
    long round() {
        return round;
    }

    boolean maySend() {
        return inFlight.size() < (isProbing ? 1 : options.maxMessagesInFlight());
    }

    /** A large message needs longer. If it were sent again meanwhile, its copies would only block the network. */
    void sent(long lastIndex, long sizeBytes) {
        inFlight.add(new Sent(lastIndex, options.electionTicks() + sizeBytes / BYTES_PER_TICK));
        if (!isProbing) {
            nextIndex = lastIndex + 1;
        }
    }

    /** The follower was told to get a checkpoint. Nothing else makes sense until it has answered. */
    void sentSnapshot(long index) {
        isProbing = true;
        inFlight.clear();
        inFlight.add(new Sent(index, options.electionTicks()));
    }

    void heard() {
        silentTicks = 0;
    }

    void answered(long answeredRound) {
        round = Math.max(round, answeredRound);
    }

    void appended(long index) {
        if (index > matchIndex) {
            matchIndex = index;
            stalledTicks = 0;
        }
        if (isProbing) {
            isProbing = false;
            inFlight.clear();
            nextIndex = matchIndex + 1;
        }
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        while (!inFlight.isEmpty() && inFlight.element().lastIndex <= matchIndex) {
            inFlight.remove();
        }
    }

    /**
     * The follower does not have an entry.
     *
     * @param previousIndex the index of the missing entry
     * @param newestShared the newest index that both logs may share
     */
    void rejected(long previousIndex, long newestShared) {
        boolean isNews = isProbing ? previousIndex == nextIndex - 1 : previousIndex > matchIndex;
        if (isNews) {
            isProbing = true;
            inFlight.clear();
            stalledTicks = 0;
            nextIndex = Math.max(matchIndex, Math.min(newestShared, previousIndex - 1)) + 1;
        }
    }

    /** Counts time. If no message was acknowledged for a while, it counts as lost. */
    void tick() {
        silentTicks++;
        stalledTicks = inFlight.isEmpty() ? 0 : stalledTicks + 1;
        if (inFlight.isEmpty() || stalledTicks < inFlight.element().maxTicks) {
            return;
        }
        stalledTicks = 0;
        inFlight.clear();
        if (!isProbing) {
            isProbing = true;
            nextIndex = matchIndex + 1;
        }
    }
}
