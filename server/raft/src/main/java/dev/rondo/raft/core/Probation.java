package dev.rondo.raft.core;

import java.util.HashSet;
import java.util.Set;

/**
 * The time after a leadership whose last entries did not reach a majority. Votes are small and the member has the
 * newest log, so it would win again and fail again. It must first get a large {@link Message.Probe} to a majority.
 */
final class Probation {
    /** Larger than any packet of a network. */
    private static final int MIN_PROBE_BYTES = 64 * 1024;

    private static final int MAX_PROBE_BYTES = 256 * 1024;

    private final MemberId self;
    private final long term;
    private final int probeBytes;
    private final int intervalTicks;
    private final Set<MemberId> reached = new HashSet<>();
    private int ticksToProbe;

    /**
     * @param term the present term. It tells the answers from those of an earlier probation
     * @param lostBytes the size of the message that did not arrive
     */
    Probation(MemberId self, long term, long lostBytes, RaftOptions options) {
        this.self = self;
        this.term = term;
        this.probeBytes = Math.clamp(lostBytes, MIN_PROBE_BYTES, MAX_PROBE_BYTES);
        this.intervalTicks = options.electionTicks() * (probeBytes / MIN_PROBE_BYTES);
        reached.add(self);
    }

    /** Sends the probes that are due. */
    void tick(Members members, Outbox outbox) {
        if (--ticksToProbe > 0) {
            return;
        }
        ticksToProbe = intervalTicks;
        for (MemberId voter : members.voters()) {
            if (!reached.contains(voter)) {
                outbox.sendNow(new Message.Probe(self, voter, term, probeBytes));
            }
        }
    }

    /** The links may have healed, so the next tick sends probes. */
    void makeProbeDue() {
        ticksToProbe = 0;
    }

    void answered(Message.ProbeAnswer answer) {
        if (answer.term() == term) {
            reached.add(answer.from());
        }
    }

    boolean isPassed(Members members) {
        return members.voters().stream().filter(reached::contains).count() >= members.majority();
    }
}
