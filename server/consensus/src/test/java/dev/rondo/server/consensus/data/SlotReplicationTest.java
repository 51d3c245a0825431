package dev.rondo.server.consensus.data;

import static dev.rondo.server.consensus.data.MemoryCluster.NOW_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.RaftGroup;
import dev.rondo.server.command.IdleScript;
import dev.rondo.server.command.PrimaryAndReplica;
import dev.rondo.server.command.RandomCommand;
import dev.rondo.server.consensus.data.MemoryCluster.Node;
import dev.rondo.server.consensus.data.MemoryCluster.Reply;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One group of a sharded cluster, with real commands. */
class SlotReplicationTest {
    private static final int GROUP = MemoryCluster.groupOf("{t}");

    @TempDir
    Path folder;

    private MemoryCluster cluster;

    private Node start(int nodes) {
        cluster = MemoryCluster.sharded(folder, nodes, "{t}");
        return cluster.primary();
    }

    private static Map<String, String> keys(Node node) {
        return PrimaryAndReplica.keys(node.databases);
    }

    /** Moves the leadership before the last records are in the log. */
    private Node transfer() {
        Node next = cluster.replicas().get(0);
        cluster.primary().raft.transfer(GROUP, next.member);
        cluster.run();
        assertSame(next, cluster.primary());
        return next;
    }

    private void assertSucceeds(Reply reply) {
        cluster.run();
        assertTrue(reply.mayLeave());
        assertNull(reply.error());
    }

    @Test
    void allNodesHaveTheSameKeysWhoeverLeads() {
        Node leader = start(3);
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 50; i++) {
                leader.commands.run(NOW_MS, RandomCommand.draw(random, NOW_MS));
                Reply reply = leader.reply();
                if (i % 10 == 0) {
                    assertSucceeds(reply);
                }
            }
            leader = transfer();
        }
        cluster.heal();
        assertFalse(keys(leader).isEmpty());
        cluster.nodes.forEach(node -> assertEquals(1, node.loads()));
    }

    /** Limits act before a change. */
    @Test
    void theLogCarriesEveryChangeThatWasMade() {
        Node node = start(1);
        assertSucceeds(node.run(0, "SET {t}a " + "x".repeat((int) GroupLog.MAX_REQUEST_BYTES + 1)));
        node.reload();
        assertEquals(Set.of("0:{t}a"), node.contents().keySet());
    }

    /** There are no keys here, but the next leader may have some. */
    @ParameterizedTest
    @ValueSource(strings = {"SCAN 0", "KEYS *", "DBSIZE", "RANDOMKEY"})
    void anEmptyNodeIsNotSureBeforeAMajorityHasConfirmedIt(String command) {
        Reply reply = start(3).run(0, command);
        assertFalse(reply.mayLeave());
        assertSucceeds(reply);
    }

    @Test
    void theLeadershipCanMoveDuringAScript() {
        Node leader = start(3);
        leader.run(0, "SET {t}a before");
        IdleScript script = new IdleScript();
        leader.commands.begin(script, NOW_MS, "SET", "{t}a", "of the script");
        Node next = transfer();
        assertEquals(1, script.lostSlots());
        next.run(0, "APPEND {t}a -after");
        cluster.heal();
        assertTrue(keys(leader).get("{t}a").startsWith("before-after "));
    }

    @Test
    void aScriptThatHasLostItsSlotChangesNothing() {
        Node leader = start(3);
        IdleScript script = new IdleScript();
        leader.commands.begin(script, NOW_MS, "SET", "{t}a", "of the script");
        transfer().run(0, "SET {t}b 1");
        cluster.heal();
        cluster.lead("{t}", leader);
        leader.commands.end(script);
        Reply reply = leader.reply();
        assertTrue(reply.mayLeave());
        assertEquals(RaftCommits.ROLLED_BACK, reply.error());
        leader.run(0, "INCR {t}b");
        cluster.heal();
        assertEquals(Set.of("{t}b"), keys(leader).keySet());
    }

    @Test
    void aNewNodeGetsACheckpointAndTheRestOfTheLog() {
        Node leader = start(1);
        leader.run(0, "SET {t}large " + "x".repeat(9 << 20));
        leader.run(1, "INCR {t}n");
        leader.wantsCheckpoint = true;
        cluster.until(() -> !leader.wantsCheckpoint);
        leader.run(0, "DEL {t}large");
        leader.run(1, "INCR {t}n");
        Node added = cluster.add();
        leader.ask(GROUP, raft -> raft.addLearner(added.member));
        cluster.heal();
        leader.ask(GROUP, raft -> raft.promote(added.member));
        cluster.heal();
        assertEquals(
                new Members(List.of(leader.member, added.member), List.of()), leader.ask(GROUP, RaftGroup::members));
        transfer().run(1, "INCR {t}n");
        cluster.heal();
    }
}
