package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.command.PrimaryAndReplica;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.eviction.Evictor;
import dev.rondo.server.keyspace.Expirer;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.memory.EvictionPolicy;
import dev.rondo.server.memory.EvictionRules;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Relay;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a node may remove keys without a client's command. */
class RemovalTest {
    private static final long SECOND_NS = 1_000_000_000;

    private final PrimaryAndReplica nodes = new PrimaryAndReplica();
    private final ServingLease lease = new ServingLease();
    private final PauseGate pauseGate = new PauseGate();
    private final Node node = node();
    private final Evictor evictor = node.newEvictor();
    private final Expirer expirer = new Expirer(nodes.primary, () -> nodes.nowMs, new ExpiredKeys(node));

    /** A node with only the parts that these tests need. */
    private Node node() {
        Ownership ownership = new Ownership() {
            @Override
            public boolean isCluster() {
                return true;
            }

            @Override
            public String refusal(int slot, boolean withTls) {
                throw new AssertionError();
            }

            @Override
            public boolean isDue(Slot slot) {
                return false;
            }

            @Override
            public int nextDue(int from) {
                return -1;
            }

            @Override
            public ServingLease lease() {
                return lease;
            }
        };
        CommitRules noRules = null;
        CommitMode commitMode = CommitMode.async((effects, nowMs) -> {}, slot -> 0, noRules);
        KeyspaceEvents events = new KeyspaceEvents(new Broker(Relay.NONE));
        return new Node(
                NodeRuntime.system(),
                null,
                nodes.primary,
                ownership,
                commitMode,
                null,
                null,
                events,
                null,
                pauseGate,
                new CommandStats(1),
                null,
                () -> nodes.nowMs,
                null,
                null,
                null);
    }

    @BeforeEach
    void fill() {
        nodes.runAll("SET {t}a v PX 5; SET {t}b v");
        nodes.nowMs += 6;
    }

    private void remove() {
        expirer.run(SECOND_NS);
        nodes.primary.memory().rules(new EvictionRules(1, EvictionPolicy.ALLKEYS_RANDOM, 5, 10, 10, 1));
        assertTrue(evictor.makeRoom(SECOND_NS));
    }

    private long keys() {
        return nodes.primary.get(0).primaryKeys();
    }

    @Test
    void aNodeThatMayHaveBeenReplacedRemovesNothing() {
        long nowNs = System.nanoTime();
        lease.end();
        remove();
        assertEquals(2, keys());
        lease.restore(100 * SECOND_NS, nowNs, nowNs, nodes.nowMs);
        remove();
        assertEquals(0, keys());
    }

    @Test
    void whileWritesArePausedNothingIsRemoved() {
        pauseGate.pause(PauseGate.Cause.CLIENT_PAUSE, PauseGate.Mode.WRITE, nodes.nowMs + 1000);
        remove();
        assertEquals(2, keys());
        pauseGate.unpause(PauseGate.Cause.CLIENT_PAUSE);
        remove();
        assertEquals(0, keys());
    }
}
