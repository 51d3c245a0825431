package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.Message;
import dev.rondo.raft.core.RaftGroup;
import dev.rondo.raft.core.RaftOptions;
import dev.rondo.raft.core.StoredState;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A leader that still loads its keys must be told from a lost majority. */
class GroupStatsTest {
    private static final MemberId LEADER = new MemberId(1, 1);
    private static final MemberId SELF = new MemberId(2, 1);

    private final GroupStats stats = new GroupStats();

    private static RaftGroup learner() {
        StoredState stored = StoredState.ofNewGroup(new Members(List.of(LEADER), List.of(SELF)));
        return new RaftGroup(SELF, stored, RaftOptions.DEFAULT, new SplittableRandom(1));
    }

    private static RaftGroup ledLearner() {
        RaftGroup raft = learner();
        raft.receive(new Message.Heartbeat(LEADER, SELF, 1, 0, 1, false));
        return raft;
    }

    /** A learner never begins an election, so it goes on naming its last leader. */
    @Test
    void aSilentLeaderDoesNotCount() {
        RaftGroup raft = ledLearner();
        stats.read(0, raft, false);
        assertTrue(stats.hasLeader(0));

        IntStream.range(0, RaftOptions.DEFAULT.electionTicks()).forEach(tick -> raft.tick());
        stats.read(0, raft, false);

        assertFalse(stats.hasLeader(0));
    }

    @Test
    void oneGroupWithALeaderDoesNotHideAnotherWithout() {
        stats.read(0, ledLearner(), false);
        stats.read(1, learner(), false);

        assertFalse(stats.haveLeaders(IntStream.of(0, 1)));
        assertTrue(stats.haveLeaders(IntStream.of(0, 2)));
        assertFalse(stats.haveLeaders(IntStream.of(2)));
    }
}
