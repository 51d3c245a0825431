package dev.rondo.raft.core;

import java.util.ArrayDeque;

/**
 * What a leader knows about one follower. While it looks for the last entry that both logs share, and after a loss, it
 * has one message on the way. Otherwise it sends ahead, up to a limit.
 */
final class Progress {
    /** A message gets one more tick for each so many bytes, before it counts as lost. */
    private static final long BYTES_PER_TICK = 512 * 1024;

    /** The same while there are signs that entries arrive. Then the link may just be slow. */
    private static final long SLOW_BYTES_PER_TICK = 8 * 1024;

    /** A message that was not acknowledged yet, with its last index. */
    private record Sent(long lastIndex, long sizeBytes) {}

    private final RaftOptions options;
    private long matchIndex = Snapshot.NOTHING.index();
    private long receivedIndex = Snapshot.NOTHING.index();
    private long nextIndex;
    private boolean isProbing = true;
    private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
    private long inFlightBytes;

    /** The last index of the newest large message on the way; -1 if there is none. */
    private long largeEndIndex = -1;

    private int unacknowledgedTicks;
    private int silentTicks;
    private long round;
    private boolean isOnProbation;
    private boolean isPaused;

    /** For how long entries were on the way without a sign that any arrive. Sending them again does not reset it. */
    private int lostTicks;
    /** The size of the first message on the way, at the last tick that had one. */
    private long awaitedBytes;

    /** The follower has all that the leader had so many ticks ago. */
    private long lagTicks;
    /** The end of the leader's log at one moment, and the ticks since. It gives the next lag. */
    private long markIndex;

    private long markTicks;

    Progress(long nextIndex, RaftOptions options) {
        this.nextIndex = nextIndex;
        this.options = options;
        this.markIndex = nextIndex;
        this.lagTicks = (long) options.maxLagTicks() - options.stalledTicks(); // unknown, so it must be shown soon
    }

    /** The end of what the follower has on disk and shares with the leader, as far as known. */
    long matchIndex() {
        return matchIndex;
    }

    /** The same for what the follower has at least in memory. */
    long receivedIndex() {
        return Math.max(receivedIndex, matchIndex);
    }

    /** The next entry to send. */
    long nextIndex() {
        return nextIndex;
    }

    /** Ticks since the follower's last message. */
    int silentTicks() {
        return silentTicks;
    }

    int lostTicks() {
        return lostTicks;
    }

    long awaitedBytes() {
        return awaitedBytes;
    }

    Flow flow() {
        int ticks = Math.max(lostTicks, silentTicks);
        if (ticks < options.stalledTicks()) {
            return Flow.MOVING;
        }
        return ticks < options.blockedTicks() + awaitedBytes / BYTES_PER_TICK ? Flow.STALLED : Flow.BLOCKED;
    }

    boolean isAnswering() {
        return silentTicks < options.electionTicks();
    }

    boolean isInSync() {
        return silentTicks < options.stalledTicks() && lagTicks < options.maxLagTicks();
    }

    boolean isOnProbation() {
        return isOnProbation;
    }

    boolean isPaused() {
        return isPaused;
    }

    /** The newest round of confirmations that the follower has answered. */
    long round() {
        return round;
    }

    /** A message is in flight until it is synced. If replies don't wait for that, a sync covers many small messages. */
    boolean maySend() {
        if (isProbing) {
            return inFlight.isEmpty();
        }
        return inFlight.size() < options.maxMessagesInFlight()
                || options.acknowledgement().isBeforeSync() && inFlightBytes < options.windowBytes();
    }

    /**
     * Whether a message of this size could arrive before an earlier one. The follower would reject it, and get all
     * messages again. With steady small writes, it would never catch up.
     */
    boolean mayOvertake(long sizeBytes) {
        return sizeBytes <= Message.LARGE_BYTES && largeEndIndex > receivedIndex();
    }

    void sent(long lastIndex, long sizeBytes) {
        inFlight.add(new Sent(lastIndex, sizeBytes));
        inFlightBytes += sizeBytes;
        largeEndIndex = sizeBytes > Message.LARGE_BYTES ? lastIndex : largeEndIndex;
        if (!isProbing) {
            nextIndex = lastIndex + 1;
        }
    }

    /** The follower was told to get a checkpoint. Nothing else makes sense until it has answered. */
    void sentSnapshot(long index) {
        isProbing = true;
        forgetInFlight();
        inFlight.add(new Sent(index, 0));
    }

    void heard() {
        silentTicks = 0;
    }

    /** There is a sign that entries get through. */
    void arriving() {
        lostTicks = 0;
    }

    void answered(long answeredRound, Message.HeartbeatAnswer answer) {
        isOnProbation = answer.isOnProbation();
        isPaused = answer.intake() == Intake.PAUSED;
        round = Math.max(round, answeredRound);
    }

    void received(long index) {
        if (index > receivedIndex) {
            receivedIndex = index;
            arriving();
        }
    }

    /** The follower has lost what it had only in memory. */
    void restarted() {
        receivedIndex = matchIndex;
    }

    void appended(long index) {
        if (index > matchIndex) {
            matchIndex = index;
            arriving();
            unacknowledgedTicks = 0;
        }
        if (isProbing) {
            isProbing = false;
            forgetInFlight();
            nextIndex = matchIndex + 1;
        }
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        while (!inFlight.isEmpty() && inFlight.element().lastIndex <= matchIndex) {
            inFlightBytes -= inFlight.remove().sizeBytes;
        }
    }

    /**
     * The follower does not have an entry.
     *
     * @param previousIndex the index of the missing entry
     * @param newestShared the newest index that both logs may share
     */
    void rejected(long previousIndex, long newestShared) {
        boolean isNew = isProbing ? previousIndex == nextIndex - 1 : previousIndex > matchIndex;
        if (isNew) {
            if (isProbing) { // otherwise a small message may have overtaken one that never arrives
                arriving();
            }
            isProbing = true;
            forgetInFlight();
            unacknowledgedTicks = 0;
            nextIndex = Math.max(matchIndex, Math.min(newestShared, previousIndex - 1)) + 1;
        }
    }

    /** Counts time. If no message was acknowledged for a while, it counts as lost. */
    void tick(long lastIndex) {
        silentTicks++;
        measureLag(lastIndex);
        if (!inFlight.isEmpty()) {
            lostTicks++;
            awaitedBytes = inFlight.element().sizeBytes;
        } else if (matchIndex >= lastIndex) {
            lostTicks = 0;
        }
        unacknowledgedTicks = inFlight.isEmpty() ? 0 : unacknowledgedTicks + 1;
        if (inFlight.isEmpty() || unacknowledgedTicks < maxTicks(inFlight.element())) {
            return;
        }
        unacknowledgedTicks = 0;
        forgetInFlight();
        if (!isProbing) {
            isProbing = true;
            nextIndex = matchIndex + 1;
        }
    }

    /** A large message needs longer. If it were sent again meanwhile, its copies would only block the network. */
    private long maxTicks(Sent message) {
        boolean isArriving = lostTicks < Math.min(options.stalledTicks(), unacknowledgedTicks);
        return options.electionTicks() + message.sizeBytes / (isArriving ? SLOW_BYTES_PER_TICK : BYTES_PER_TICK);
    }

    /** One mark replaces a time for each entry. The result is never too small, and at most twice the true delay. */
    private void measureLag(long lastIndex) {
        lagTicks++;
        markTicks++;
        if (matchIndex >= markIndex) {
            lagTicks = matchIndex >= lastIndex ? 0 : markTicks;
            markIndex = lastIndex;
            markTicks = 0;
        }
    }

    private void forgetInFlight() {
        inFlight.clear();
        largeEndIndex = -1;
        inFlightBytes = 0;
    }
}
