package dev.rondo.server.cluster.raft.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.RaftGroup;
import dev.rondo.server.cluster.raft.checkpoint.MemoryCluster.Node;
import dev.rondo.server.command.IdleScript;
import dev.rondo.server.command.PrimaryAndReplica;
import dev.rondo.server.command.RandomCommand;
import dev.rondo.server.commit.Condition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The parts of the commit mode together, with real Raft groups and real commands. */
class SlotReplicationTest {
    private static final long NOW_MS = 1_700_000_000_000L;

    @TempDir
    Path folder;

    private static Map<String, String> keys(Node node) {
        return PrimaryAndReplica.keys(node.databases);
    }

    private static void assertSameKeys(MemoryCluster cluster) {
        cluster.settle();
        Map<String, String> expected = keys(cluster.leader());
        for (Node node : cluster.nodes()) {
            assertEquals(expected, keys(node), node.member.toString());
        }
    }

    private static Node follower(MemoryCluster cluster) {
        Node leader = cluster.leader();
        return cluster.nodes().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void allNodesHaveTheSameKeysWhoeverLeads() throws IOException {
        MemoryCluster cluster = new MemoryCluster(folder, 3);
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            Node leader = cluster.leader();
            Node next = follower(cluster);
            for (int i = 0; i < 50; i++) {
                Condition reply = leader.run(RandomCommand.draw(random, NOW_MS));
                if (i % 10 == 0) {
                    cluster.run();
                    assertTrue(reply.decide());
                    assertNull(reply.error(0, 1));
                }
            }
            leader.transferTo(next); // the last records are not in the log yet
        }
        assertSameKeys(cluster);
        assertFalse(keys(cluster.leader()).isEmpty());
    }

    /** Limits act before a change. */
    @Test
    void theLogCarriesEveryChangeThatWasMade() throws IOException {
        MemoryCluster cluster = new MemoryCluster(folder, 3);
        Condition large = cluster.leader().run("SET", "{t}a", "x".repeat(2 * MemoryCluster.MAX_REQUEST_BYTES));
        assertSameKeys(cluster);
        assertTrue(large.decide());
        assertNull(large.error(0, 1));
    }

    /** There are no keys here, but the next leader may have some. */
    @ParameterizedTest
    @ValueSource(strings = {"SCAN 0", "KEYS *", "DBSIZE", "RANDOMKEY"})
    void anEmptyNodeIsNotSureBeforeAMajorityHasConfirmedIt(String command) throws IOException {
        MemoryCluster cluster = new MemoryCluster(folder, 3);
        Condition reply = cluster.leader().run(command.split(" "));
        assertFalse(reply.decide());
        cluster.run();
        assertTrue(reply.decide());
        assertNull(reply.error(0, 1));
    }

    @Test
    void theLeadershipCanMoveDuringAScript() throws IOException {
        MemoryCluster cluster = new MemoryCluster(folder, 3);
        Node leader = cluster.leader();
        leader.run("SET", "{t}a", "before");
        IdleScript script = new IdleScript();
        leader.commands.begin(script, NOW_MS, "SET", "{t}a", "of the script");
        Node next = follower(cluster);
        leader.transferTo(next);
        assertEquals(1, script.lostSlots());
        next.run("APPEND", "{t}a", " and after");
        assertSameKeys(cluster);
        assertTrue(keys(leader).get("{t}a").startsWith("before and after "));
    }

    @Test
    void aScriptThatHasLostItsSlotChangesNothing() throws IOException {
        MemoryCluster cluster = new MemoryCluster(folder, 3);
        Node leader = cluster.leader();
        IdleScript script = new IdleScript();
        leader.commands.begin(script, NOW_MS, "SET", "{t}a", "of the script");
        Node next = follower(cluster);
        leader.transferTo(next);
        next.run("SET", "{t}b", "1");
        cluster.settle();
        next.transferTo(leader);
        leader.commands.end(script);
        Condition reply = leader.condition();
        assertTrue(reply.decide());
        assertTrue(reply.error(0, 1).startsWith("NOQUORUM "));
        leader.run("INCR", "{t}b");
        assertSameKeys(cluster);
        assertEquals(List.of("{t}b"), List.copyOf(keys(leader).keySet()));
    }

    @Test
    void aNewNodeGetsACheckpointAndTheRestOfTheLog() throws IOException {
        MemoryCluster cluster = new MemoryCluster(folder, 1);
        Node leader = cluster.leader();
        leader.run("SET", "{t}large", "x".repeat(9 << 20));
        leader.run("INCR", "{t}n");
        cluster.run();
        leader.makeCheckpoint();
        leader.run("DEL", "{t}large");
        leader.run("INCR", "{t}n");
        Node added = cluster.add();
        leader.ask(raft -> raft.addLearner(added.member));
        cluster.settle();
        leader.ask(raft -> raft.promote(added.member));
        assertSameKeys(cluster);
        assertEquals(new Members(List.of(leader.member, added.member), List.of()), leader.ask(RaftGroup::members));
        leader.transferTo(added);
        added.run("INCR", "{t}n");
        assertSameKeys(cluster);
    }

    @Test
    void aShortLogGetsACheckpointIfAllLogsTogetherTakeTooMuchMemory() throws IOException {
        MemoryCluster.Node leader = new MemoryCluster(folder, 3).leader();
        for (int i = 0; i < 3; i++) {
            leader.run("SET", "{t}key", "x".repeat(1 << 20));
        }
        leader.makeCheckpoint(new RaftLogBudget(4 << 20));
        assertTrue(leader.ask(RaftGroup::logBytes) > 3 << 20);
        leader.makeCheckpoint(new RaftLogBudget(2 << 20));
        assertTrue(leader.ask(RaftGroup::logBytes) < 1 << 20);
    }
}
