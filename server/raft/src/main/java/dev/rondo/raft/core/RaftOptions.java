package dev.rondo.raft.core;

/**
 * Times and limits. Times are in ticks, whose length is up to the caller.
 *
 * @param electionTicks the minimum time without a leader before an election. The maximum is twice as long
 * @param heartbeatTicks the time between two heartbeats of a leader, a fraction of {@code electionTicks}
 * @param maxMessageBytes the size of the entries in a message, unless a single entry is larger
 * @param maxMessagesInFlight the number of messages with entries that a follower has not acknowledged yet
 * @param recoveryTicks the time without a leader after which a member gives up its {@link Recovery}
 */
public record RaftOptions(
        int electionTicks,
        int heartbeatTicks,
        int maxMessageBytes,
        int maxMessagesInFlight,
        Acknowledgement acknowledgement,
        int recoveryTicks) {

    private static final int STALLED_HEARTBEATS = 10;

    public static final RaftOptions DEFAULT = new RaftOptions(20, 2, 256 * 1024, 16);

    public RaftOptions {
        if (heartbeatTicks < 1 || electionTicks <= heartbeatTicks || maxMessageBytes < 1 || maxMessagesInFlight < 1) {
            throw new IllegalArgumentException("impossible options");
        }
    }

    /** Options for a group that acknowledges only synced entries. */
    public RaftOptions(int electionTicks, int heartbeatTicks, int maxMessageBytes, int maxMessagesInFlight) {
        this(electionTicks, heartbeatTicks, maxMessageBytes, maxMessagesInFlight, Acknowledgement.SYNCED, 0);
    }

    public RaftOptions withElectionTicks(int ticks) {
        return new RaftOptions(
                ticks, heartbeatTicks, maxMessageBytes, maxMessagesInFlight, acknowledgement, recoveryTicks);
    }

    public RaftOptions with(Acknowledgement newAcknowledgement, int newRecoveryTicks) {
        return new RaftOptions(
                electionTicks,
                heartbeatTicks,
                maxMessageBytes,
                maxMessagesInFlight,
                newAcknowledgement,
                newRecoveryTicks);
    }

    /** See {@link Flow#STALLED}. It limits what a failover can cost, so it does not grow with the election timeout. */
    int stalledTicks() {
        return STALLED_HEARTBEATS * heartbeatTicks;
    }

    /** See {@link Flow#BLOCKED}. The network needs a part of this time to replace a silent connection. */
    public int blockedTicks() {
        return 4 * Math.max(electionTicks, stalledTicks());
    }

    /** A member on {@link Probation} leaves the others this time to elect a leader. */
    int abstainTicks() {
        return 4 * Math.max(electionTicks, stalledTicks());
    }

    /** A follower is in sync if it has all that the leader had so many ticks ago. */
    int maxLagTicks() {
        return 5 * stalledTicks();
    }

    /** The size of all messages in flight to a follower, if they are full. */
    public long windowBytes() {
        return (long) maxMessagesInFlight * maxMessageBytes;
    }
}
