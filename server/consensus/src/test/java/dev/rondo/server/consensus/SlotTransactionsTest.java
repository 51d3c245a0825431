package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.consensus.TransactionClient.Outcome;
import dev.rondo.server.consensus.data.MemoryCluster;
import dev.rondo.server.consensus.data.MemoryCluster.Node;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.memory.EvictionPolicy;
import dev.rondo.server.memory.EvictionRules;
import dev.rondo.server.resp.Ascii;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests over several slots and groups, with real Raft groups and real commands. */
@Tag("slow")
class SlotTransactionsTest {
    /** Each key has another group, and in the beginning another leader. */
    private static final String[] KEYS = {"a", "b", "c"};

    private static final List<String> ALL = List.of(KEYS);
    private static final int MAX_STEPS = 10_000;

    @TempDir
    Path folder;

    private static Map<String, String> all(int value) {
        Map<String, String> keys = new TreeMap<>();
        ALL.forEach(key -> keys.put(key, Integer.toString(value)));
        return keys;
    }

    private static TransactionClient setAll(Node to, int value) {
        return TransactionClient.send(to, ALL, commands -> {
            String number = Integer.toString(value);
            return commands.run("MSET", "a", number, "b", number) + commands.run("SET", "c", number);
        });
    }

    /** Restarts the nodes that are down, and gives each group its usual leader. */
    private static void prepare(MemoryCluster cluster) {
        cluster.nodes.forEach(Node::start);
        for (int i = 0; i < KEYS.length; i++) {
            cluster.lead(KEYS[i], cluster.nodes.get(i));
        }
        cluster.tick(); // all nodes hear of the leaders
        cluster.until(() -> isSettled(cluster));
    }

    /** Whether no slot has a trace of a transaction, and all nodes have the same keys. */
    private static boolean isSettled(MemoryCluster cluster) {
        return ALL.stream().allMatch(key -> cluster.leader(MemoryCluster.groupOf(key)) != null)
                && cluster.nodes.stream()
                        .flatMap(node -> node.slots().stream())
                        .allMatch(slot -> slot.metadata().isEmpty() && !slot.isOccupied())
                && cluster.nodes.stream()
                                .map(SlotTransactionsTest::keysOf)
                                .distinct()
                                .count()
                        == 1;
    }

    /** All strings on a node. */
    private static Map<String, String> keysOf(Node node) {
        Map<String, String> keys = new TreeMap<>();
        for (Slot slot : node.slots()) {
            slot.forEach(entry -> keys.put(Ascii.string(entry.key()), Ascii.string(StringValue.bytes(entry.value()))));
        }
        return keys;
    }

    @Test
    void aRequestChangesSeveralGroupsFromAnyNode() {
        MemoryCluster cluster = MemoryCluster.sharded(folder, 4, KEYS);
        for (int i = 0; i < 3; i++) {
            prepare(cluster);
            TransactionClient client = setAll(cluster.nodes.get(i), i);
            cluster.until(client::isOver);
            assertEquals(Outcome.DONE, client.outcome(), client.error());
            assertEquals("+OK\r\n+OK\r\n", client.reply());
            cluster.until(() -> isSettled(cluster));
            assertEquals(all(i), keysOf(cluster.nodes.get(0)));
        }
        TransactionClient lost = setAll(cluster.nodes.get(3), 5);
        cluster.until(lost::isOver);
        assertEquals(Outcome.REFUSED, lost.outcome(), "this node leads no group");
    }

    @Test
    void aFaultEndsTheRequestAndFreesItsSlots() {
        MemoryCluster cluster = MemoryCluster.sharded(folder, 3, KEYS);
        prepare(cluster);
        TransactionClient client = TransactionClient.sendFaulty(cluster.nodes.get(0), ALL);
        cluster.until(client::isOver);
        assertEquals(Outcome.REFUSED, client.outcome());
        cluster.until(() -> isSettled(cluster));
    }

    @Test
    void aRequestHearsOfEachNodeWithoutMemory() {
        MemoryCluster cluster = MemoryCluster.sharded(folder, 3, KEYS);
        prepare(cluster);
        TransactionClient first = setAll(cluster.nodes.get(0), 1);
        cluster.until(first::isOver);
        assertFalse(first.sawFullNode());
        cluster.nodes.get(2).databases.memory().rules(new EvictionRules(1, EvictionPolicy.NOEVICTION, 5, 10, 10, 1));
        TransactionClient second = setAll(cluster.nodes.get(0), 2);
        cluster.until(second::isOver);
        assertTrue(second.sawFullNode());
    }

    /**
     * Repeats a request again and again. Each time, the crash comes one step later, until the request ends before it.
     */
    private void crashAtEveryStep(Consumer<MemoryCluster> crash) {
        MemoryCluster cluster = MemoryCluster.sharded(folder, 3, KEYS);
        Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);
        int applied = 0;
        boolean hasCrashed = true;
        for (int step = 1; hasCrashed; step++) {
            assertTrue(step < MAX_STEPS, "the request never ends");
            prepare(cluster);
            Map<String, String> before = keysOf(cluster.nodes.get(0));
            cluster.after(step, () -> crash.accept(cluster));
            TransactionClient client = setAll(cluster.nodes.get(0), step);
            cluster.run();
            hasCrashed = !cluster.cancelEvent();
            cluster.until(client::isOver);
            for (int i = 0; i < 40; i++) { // the others must go on alone
                cluster.tick();
            }
            Outcome outcome = client.outcome();
            prepare(cluster);
            Map<String, String> after = keysOf(cluster.nodes.get(0));
            boolean isApplied = after.equals(all(step));
            assertTrue(isApplied || after.equals(before), "step " + step + ": " + before + " became " + after);
            assertTrue(outcome != Outcome.DONE || isApplied, "step " + step + ": a confirmed request is lost");
            assertTrue(outcome != Outcome.REFUSED || !isApplied, "step " + step + ": a refused request has an effect");
            outcomes.merge(outcome, 1, Integer::sum);
            applied += isApplied ? 1 : 0;
        }
        assertTrue(outcomes.getOrDefault(Outcome.DONE, 0) > 1, "no crash came after the reply");
        assertTrue(applied > 1);
    }

    @Test
    void aCrashOfTheCoordinatorBetweenAnyTwoStepsLeavesAllOrNothing() {
        crashAtEveryStep(cluster -> cluster.nodes.get(0).crash());
    }

    @Test
    void aCrashOfAParticipantBetweenAnyTwoStepsLeavesAllOrNothing() {
        crashAtEveryStep(cluster -> cluster.nodes.get(1).crash());
    }

    @Test
    void aCrashOfAllNodesBetweenAnyTwoStepsLeavesAllOrNothing() {
        crashAtEveryStep(cluster -> {
            cluster.nodes.forEach(Node::crash);
            cluster.nodes.forEach(Node::start);
        });
    }

    /**
     * Time passes only when nobody has anything to do. So a request that waits in vain would end late, or not at all.
     */
    @Test
    void requestsForTheSameKeysWaitForOneAnother() {
        MemoryCluster cluster = MemoryCluster.sharded(folder, 3, KEYS);
        prepare(cluster);
        List<TransactionClient> clients = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            List<String> keys = new ArrayList<>(ALL);
            Collections.rotate(keys, i / 3);
            clients.add(TransactionClient.send(cluster.nodes.get(i % 3), keys, commands -> {
                ALL.forEach(key -> commands.run("INCR", key));
                return "";
            }));
        }
        cluster.run();
        cluster.tick();
        clients.forEach(client -> assertEquals(Outcome.DONE, client.outcome(), client.error()));
        cluster.until(() -> isSettled(cluster));
        assertEquals(all(clients.size()), keysOf(cluster.nodes.get(0)));
    }
}
