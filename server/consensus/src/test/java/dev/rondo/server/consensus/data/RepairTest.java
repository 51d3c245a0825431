package dev.rondo.server.consensus.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.UnexplainedRepairs;
import dev.rondo.server.config.Form;
import dev.rondo.server.consensus.data.MemoryCluster.Node;
import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A bug in a replay costs a repair, or at worst the keys of its record. */
@UnexplainedRepairs.Expected
@ParameterizedClass
@EnumSource(names = {"REPLICATED", "SHARDED"})
class RepairTest {
    @Parameter
    Form form;

    private MemoryCluster group;
    private Node primary;
    private List<Node> replicas;

    @BeforeEach
    void start(@TempDir Path folder) {
        group = MemoryCluster.of(folder, form, "raft");
        primary = group.primary();
        replicas = group.replicas();
        primary.run(0, "RPUSH queue a b c");
        primary.run(0, "SET other x");
        group.heal();
    }

    private void untilAllReplicas(Predicate<Node> condition) {
        group.until(() -> replicas.stream().allMatch(condition));
    }

    private void awaitRepair() {
        group.heal();
        assertSame(primary, group.primary());
        for (Node node : group.nodes) {
            assertEquals(Set.of(), node.quarantined().keySet());
            assertEquals(1, node.loads());
        }
    }

    /** Changes a replica behind the log's back. */
    private void put(Node node, int database, String key, @Nullable String value, long expireAtMs) {
        Slot slot = node.databases.get(database).slotOf(group.keyOf(key));
        slot.lock();
        try {
            slot.setState(
                    new Database(node.databases.get(database), database).keyOf(group.keyOf(key)),
                    value == null ? null : Ascii.bytes(value),
                    expireAtMs);
        } finally {
            slot.unlock();
        }
    }

    /** Returns where the keys of database 0 are now. A sharded cluster has no SWAPDB. */
    private int swapDatabases() {
        if (form == Form.SHARDED) {
            return 0;
        }
        group.primary().run(0, "SWAPDB 0 1");
        return 1;
    }

    private void awaitWholeScrub() {
        for (int i = 0; i < 2; i++) { // the first pass may be half over
            long passes = primary.info("raft_scrub_passes");
            primary.run(0, "INCR writes");
            group.until(() -> primary.info("raft_scrub_passes") > passes);
        }
    }

    @Test
    void replicasFetchTheKeysOfAFailedEffectAndThoseComputedFromThem() {
        primary.run(0, "UNREPLAYABLE queue missing");
        primary.run(0, "LMOVE queue taken LEFT LEFT");
        primary.run(0, "COPY queue other DB 1");
        swapDatabases();
        awaitRepair();
        replicas.forEach(node -> assertEquals(1, node.info("raft_writes_not_replayed")));
    }

    @ParameterizedTest
    @CsvSource({
        "RPUSH large %d%s, LMOVE %s queue LEFT LEFT",
        "APPEND large %d%s, APPEND %s x",
        "HSET large %d %s, HDEL %s %d",
        "SADD large %d%s, SPOP %s",
        "ZADD large 1 %d%s, ZPOPMIN %s",
        "XADD large * %d %s, XADD %s * a b"
    })
    @Tag("slow")
    void aLargeValueArrivesInPiecesWhileClientsChangeAndRenameIt(String fill, String change) {
        for (int i = 0; i < 200; i++) {
            primary.run(0, fill.formatted(i, "x".repeat(50_000)));
        }
        group.heal();
        primary.run(0, "UNREPLAYABLE large");
        untilAllReplicas(node -> node.state().repair().isReceiving());
        replicas.forEach(
                node -> assertEquals(Set.of("0:large"), node.quarantined().keySet()));
        primary.run(0, "RENAME large renamed");
        for (int i = 0; replicas.stream().anyMatch(node -> !node.isReady()); i++) {
            assertTrue(i < 100, "the repair does not end");
            primary.run(0, change.formatted("renamed", i));
            group.tick();
        }
        awaitRepair();
    }

    @Test
    @Tag("slow")
    void clientsWaitForARepairBeforeTheirWritesOverflowTheReplicas() {
        primary.run(0, "SETRANGE large " + (30 << 20) + " x");
        group.heal();
        group.nodes.forEach(node -> {
            node.databases.memory().limits().heapBytes(0);
            node.databases.memory().limits().headroomBytes(8 << 20);
        });
        primary.run(0, "UNREPLAYABLE large");
        untilAllReplicas(node -> node.state().repair().isReceiving());
        for (int i = 0; replicas.stream().anyMatch(node -> !node.isReady()); i++) {
            assertTrue(i < 50, "the repair does not end");
            for (int write = 0; write < 10 && primary.pauseGate.isOpen(); write++) {
                primary.run(0, "SET other " + "x".repeat(100_000));
            }
            group.tick();
        }
        assertTrue(primary.pauseGate.isOpen());
        awaitRepair();
    }

    @ParameterizedTest
    @ValueSource(strings = {"MOVE queue", "SWAPDB 0", "SWAPDB 0 x", "SWAPDB 0 -1"})
    void aMalformedEffectEndsNoNode(String effect) {
        primary.run(0, "MALFORMED " + effect);
        awaitRepair();
        replicas.forEach(node -> assertEquals(1, node.info("raft_writes_not_replayed")));
    }

    @Test
    void writesThatWaitedForAnUnfinishedAnswerSurviveItsPrimary() {
        primary.run(0, "SETRANGE large " + (30 << 20) + " x");
        primary.run(0, "UNREPLAYABLE large");
        untilAllReplicas(node -> node.state().repair().isReceiving());
        group.until(primary.run(0, "SET acknowledged x")::mayLeave);
        primary.isCutOff = true;
        assertTrue(group.primary().contents().containsKey("0:acknowledged"));
        group.heal();
        assertEquals(Set.of("0:large"), primary.quarantined().keySet());
    }

    @Test
    void keysThatNobodyHasAreQuarantinedOnAllNodes() {
        group.dropsRepairRequests = true;
        primary.run(0, "SET deleted x");
        primary.run(0, "UNREPLAYABLE queue replaced kept deleted");
        primary.run(0, "LMOVE queue taken LEFT LEFT");
        primary.run(0, "SET replaced x");
        primary.run(0, "SET kept x KEEPTTL");
        primary.run(0, "DEL deleted replaced");
        primary.run(0, "BITOP OR computed kept other");
        primary.run(0, "SET replaced y");
        untilAllReplicas(node -> node.log().offset() == primary.log().offset());
        primary.isCutOff = true;
        group.dropsRepairRequests = false;
        group.primary();
        group.heal();

        for (Node node : group.nodes) {
            assertEquals(
                    Set.of("0:queue", "0:taken", "0:kept", "0:computed"),
                    node.quarantined().keySet());
            assertEquals(2, node.quarantined().get("0:queue").firstSkipped().size());
            assertFalse(node.quarantined().get("0:taken").last().existed());
        }
        int database = swapDatabases();
        group.primary().run(database, "FLUSHDB");
        group.heal();
        group.nodes.forEach(
                node -> assertEquals(0, node.databases.memory().quarantined().keys()));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aReplicaThatNeedsARepairLetsAHealthyOneLead(int damaged) {
        group.dropsRepairRequests = true;
        put(replicas.get(damaged), 0, "queue", "no list", Entry.NO_EXPIRY);
        group.until(primary.run(0, "RPUSH queue d")::mayLeave);
        primary.isCutOff = true;
        primary = replicas.get(1 - damaged);
        assertSame(primary, group.primary());
        group.dropsRepairRequests = false;
        awaitRepair();
    }

    @Test
    void aPrimaryWithAFullDiskRepairsItsSuccessorsAndLogsNothingElse() throws Exception {
        primary.run(0, "UNREPLAYABLE queue");
        primary.served.markWithoutDisk(-1, 0);
        primary.served.markWithoutDisk(-1, Long.MAX_VALUE); // after the wait for a checkpoint
        awaitRepair();
        long offset = primary.log().offset();
        primary.scripts.cache().define(Ascii.bytes("return 1"), false);
        group.heal();
        assertEquals(offset, primary.log().offset());
    }

    @Test
    void aReplicaWithAFullDiskRollsBackWithoutThePrimary() {
        Node replica = replicas.get(0);
        group.dropsRepairRequests = true;
        replica.run(0, "DEL queue");
        replica.data.paused(-1);
        group.heal();
        assertEquals(2, replica.loads());
    }

    @Test
    void aCheckpointKeepsTheNeedForARepair() {
        Node replica = replicas.get(0);
        group.dropsRepairRequests = true;
        primary.run(0, "UNREPLAYABLE queue");
        group.until(() -> !replica.quarantined().isEmpty());
        replica.wantsCheckpoint = true;
        group.until(() -> !replica.wantsCheckpoint);
        replica.reload();
        assertEquals(
                List.of(1L, 1L),
                List.of(replica.info("raft_writes_not_replayed"), replica.info("raft_keys_to_repair")));
        group.dropsRepairRequests = false;
        group.heal();
        assertEquals(Set.of(), replica.quarantined().keySet());
    }

    @Test
    void anAnswerInTheLogRepairsEveryLaterReplay() {
        primary.run(0, "UNREPLAYABLE queue");
        awaitRepair();
        Map<String, String> before = primary.contents();
        group.dropsRepairRequests = true;
        group.nodes.forEach(Node::reload);
        group.heal();
        assertEquals(before, primary.contents());
    }

    @Test
    void theScrubFindsEachKindOfSilentDifference() {
        Node replica = replicas.get(0);
        primary.run(1, "MSET value x expiry x missing x");
        primary.run(0, "SETRANGE large " + (2 << 20) + " x");
        group.heal();
        put(replica, 1, "value", "y", Entry.NO_EXPIRY);
        put(replica, 1, "expiry", "x", Long.MAX_VALUE / 2);
        put(replica, 1, "missing", null, Entry.NO_EXPIRY);
        put(replica, 1, "{missing}surplus", "x", Entry.NO_EXPIRY);
        put(replica, 0, "surplus", "x", Entry.NO_EXPIRY);
        put(replica, 0, "large", "short", Entry.NO_EXPIRY);
        awaitWholeScrub();
        awaitRepair();
        assertEquals(
                List.of(6L, 0L),
                replicas.stream()
                        .map(node -> node.info("raft_scrub_differences"))
                        .toList());
    }

    @Test
    @Tag("slow")
    void theScrubGoesThroughALargeSlotInSteps() {
        for (int i = 0; i < 5000; i++) {
            primary.run(0, "SET {tag}" + i + " x");
        }
        group.heal();
        put(replicas.get(0), 0, "{tag}4711", "y", Entry.NO_EXPIRY);
        put(replicas.get(1), 0, "{tag}surplus", "x", Entry.NO_EXPIRY);
        awaitWholeScrub();
        awaitRepair();
        replicas.forEach(node -> assertTrue(node.info("raft_scrub_differences") > 0));
    }

    @Test
    void theScrubOfAnIdleServerEnds() {
        group.until(() -> !primary.state().scrub().isDue());
        long offset = primary.log().offset();
        group.heal();
        assertEquals(offset, primary.log().offset());
    }
}
