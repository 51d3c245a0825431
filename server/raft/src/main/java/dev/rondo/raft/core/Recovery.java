package dev.rondo.raft.core;

/**
 * The time after a restart in which a member may lack entries that it has reported as {@link Message.Received}. Its
 * vote proves nothing about such entries, so it counts only if all voters agree. The recovery ends in one of two ways:
 *
 * <ul>
 *   <li>A leader has committed all entries that it had when it learnt of the restart. A majority has synced them, so
 *       they no longer depend on this member.
 *   <li>There was no leader for {@link RaftOptions#recoveryTicks}. Then a second member has failed, and the group goes
 *       on with the entries that it has.
 * </ul>
 *
 * <p>The nonce tells this restart from earlier ones (Liskov and Cowling, Viewstamped Replication Revisited, 4.3).
 */
final class Recovery {
    private final long nonce;
    private final int maxLeaderlessTicks;
    private int leaderlessTicks;

    Recovery(long nonce, int maxLeaderlessTicks) {
        this.nonce = nonce;
        this.maxLeaderlessTicks = maxLeaderlessTicks;
    }

    long nonce() {
        return nonce;
    }

    /** Counts time. Returns whether the member has waited long enough. */
    boolean tick(boolean isLed) {
        leaderlessTicks = isLed ? 0 : leaderlessTicks + 1;
        return leaderlessTicks >= maxLeaderlessTicks;
    }
}
