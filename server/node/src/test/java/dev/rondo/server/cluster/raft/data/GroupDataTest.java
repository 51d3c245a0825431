package dev.rondo.server.cluster.raft.data;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.UnexplainedRepairs;
import dev.rondo.server.cluster.raft.data.MemoryGroup.Node;
import dev.rondo.server.cluster.raft.data.MemoryGroup.Reply;
import dev.rondo.server.commit.WriteProgress;
import dev.rondo.server.keyspace.GroupRole;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupDataTest {
    @TempDir
    Path folder;

    private MemoryGroup group;

    private Node start(String mode) throws IOException {
        group = new MemoryGroup(folder, mode);
        group.primary().run(0, "RPUSH queue a b c");
        group.heal();
        return group.primary();
    }

    @ParameterizedTest
    @CsvSource({"async, false, false", "replica, true, false", "raft, true, true"})
    void theModeSaysWhichRepliesNeedAQuorum(String mode, boolean writeWaits, boolean readWaits) throws IOException {
        Node primary = start(mode);
        Reply confirmed = primary.run(0, "LLEN queue");
        group.until(confirmed::mayLeave);
        assertNull(confirmed.error());
        primary.isCutOff = true;

        Reply read = primary.run(0, "LLEN queue");
        Reply write = primary.run(0, "LPOP queue");
        group.tick();
        assertEquals(List.of(writeWaits, readWaits), List.of(!write.mayLeave(), !read.mayLeave()));

        group.until(() -> write.mayLeave() && read.mayLeave());
        assertEquals(writeWaits ? RaftCommits.UNKNOWN_OUTCOME : null, write.error());
        assertEquals(readWaits ? ReplicatedCommits.UNCONFIRMED_READ : null, read.error());
    }

    @ParameterizedTest
    @CsvSource({"async, false", "replica, true", "raft, true"})
    void aWriteThatChangesNothingWaitsLikeOtherWrites(String mode, boolean waits) throws IOException {
        Node primary = start(mode);
        Reply confirmed = primary.run(0, "SETNX queue x");
        group.until(confirmed::mayLeave);
        assertNull(confirmed.error());

        primary.isCutOff = true;
        Reply stale = primary.run(0, "DEL lock");
        primary.run(0, "SETNX lock x");
        Reply repeated = primary.run(0, "SETNX lock x");

        for (Reply reply : List.of(stale, repeated)) {
            group.until(reply::mayLeave);
            assertEquals(waits ? ReplicatedCommits.UNCONFIRMED_READ : null, reply.error());
        }
    }

    @Test
    void aDeposedPrimaryRollsBackWithoutLoadingItsKeysAgain() throws IOException {
        Node old = start("async");
        old.wantsCheckpoint = true;
        group.until(() -> !old.wantsCheckpoint);
        old.isCutOff = true;
        old.run(0, "LPOP queue");
        for (int i = 0; i < 5000; i++) {
            old.run(1, "SET lost" + i + " x");
        }

        Node next = group.primary();
        next.run(0, "LMOVE queue taken LEFT LEFT");
        next.run(0, "MOVE taken 1");
        next.run(0, "SWAPDB 0 1");
        group.heal();

        assertEquals(Set.of("0:taken", "1:queue"), old.contents().keySet());
        assertEquals(5001, old.machine().droppedRecords());
        assertEquals(1, old.machine().loads());
    }

    @ParameterizedTest
    @CsvSource({"FLUSHALL, 2", "APPEND large x, 1"})
    void aLostFlushNeedsTheCheckpointAndALargeKeyDoesNot(String lost, int loads) throws IOException {
        Node old = start("async");
        old.run(0, "SETRANGE large " + (lost.equals("FLUSHALL") ? 0 : 17 << 20) + " x");
        group.heal();
        old.isCutOff = true;
        old.run(0, lost);
        group.primary().run(0, "DEL queue");

        group.heal();
        assertEquals(loads, old.machine().loads());
    }

    @Test
    void aWriteThatEndsAfterItsTermIsRefusedAndRolledBack() throws IOException {
        Node primary = start("async");
        Node replica = group.nodes.get(group.nodes.indexOf(primary) == 0 ? 1 : 0);

        assertEquals(ReplicatedCommits.ROLLED_BACK, replica.run(0, "DEL queue").error());
        assertEquals(GroupRole.LOADING, replica.databases.groupRole());
        group.heal();
        assertEquals(1, replica.machine().loads());
    }

    @Test
    void aLateWriteToAnExpiredKeyLeavesNothingBehind() throws IOException {
        Node primary = start("raft");
        Node replica = group.nodes.get(group.nodes.indexOf(primary) == 0 ? 1 : 0);
        primary.run(0, "PEXPIRE queue 1");
        group.heal();

        replica.commandTimeMs += 1000;
        replica.run(0, "RPUSH queue late");
        primary.run(0, "DEL queue");
        group.heal();
        assertEquals(Set.of(), replica.contents().keySet());
    }

    @Test
    void aGroupServesAgainAfterAllNodesHadDirtyKeys() throws IOException {
        Node primary = start("raft");
        group.nodes.forEach(node -> node.isCutOff = true);
        group.until(() -> primary.data.term() == 0);
        group.nodes.forEach(node -> node.run(0, "DEL queue"));

        group.heal();
        assertEquals(Set.of("0:queue"), primary.contents().keySet());
    }

    @Test
    void aCheckpointBringsAllDatabasesAndTheScriptsToANodeThatWasAway() throws Exception {
        Node away = start("raft");
        away.isCutOff = true;
        Node primary = group.primary();
        String sha1 =
                primary.scripts.cache().define(Ascii.bytes("return 1"), false).sha1();
        group.until(primary.run(1, "INCR counter")::mayLeave);
        primary.wantsCheckpoint = true;
        primary.run(1, "INCR counter"); // in the file, and in the log after it
        group.until(() -> !primary.wantsCheckpoint);

        group.heal();
        assertEquals(2, away.machine().loads());
        group.nodes.forEach(node -> assertNotNull(node.scripts.cache().find(sha1)));
    }

    @Test
    void inModeAsyncTheFirstWriteLeavesAtOnceAndTheNextOnesGather() throws IOException {
        Node primary = start("async");
        List<WriteProgress> writes = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            primary.run(0, "INCR counter");
            writes.add(requireNonNull(primary.data.writes().writesSoFar()));
            group.pass(Duration.ofMillis(1));
        }

        assertEquals(
                List.of(2, 0),
                writes.stream().map(WriteProgress::replicasThatReceived).toList());
        group.pass(Duration.ofMillis(4));
        assertEquals(2, writes.get(1).replicasThatReceived());
    }

    @Test
    void writesAreHeldBackWhileTooManyAreNotCommitted() throws IOException {
        Node primary = start("async");
        primary.run(0, "SET large " + "x".repeat(primary.data.options().maxUnappliedBytes()));

        assertFalse(primary.pauseGate.isOpen());
        group.until(primary.pauseGate::isOpen);
    }

    @Test
    void allNodesAgreeAfterRandomWritesPartitionsAndCheckpoints() throws IOException {
        runAtRandom(false);
    }

    @Test
    @UnexplainedRepairs.Expected
    void allNodesAlsoAgreeIfSomeEffectsFail() throws IOException {
        runAtRandom(true);
        group.nodes.forEach(node -> assertTrue(node.info("raft_keys_repaired") > 0));
    }

    private void runAtRandom(boolean hasBugs) throws IOException {
        start("async");
        SplittableRandom random = new SplittableRandom(1);
        for (int step = 1; step <= Integer.getInteger("rondo.steps", 1500); step++) {
            for (Node node : group.nodes) {
                if (node.data.term() > 0 || random.nextInt(300) == 0) {
                    writeAtRandom(node, random);
                    if (hasBugs && random.nextInt(8) == 0) {
                        node.run(random.nextInt(2), "UNREPLAYABLE k" + random.nextInt(30));
                    }
                }
                if (random.nextInt(node.isCutOff || node.data.term() > 0 ? 30 : 300) == 0) {
                    node.isCutOff = !node.isCutOff;
                }
                node.wantsCheckpoint |= random.nextInt(400) == 0;
            }
            group.tick();
            if (step % 150 == 0) {
                group.heal();
            }
        }
        assertTrue(group.nodes.stream().anyMatch(node -> node.machine().droppedRecords() > 0));
    }

    private static void writeAtRandom(Node node, SplittableRandom random) {
        int database = random.nextInt(2);
        String key = "k" + random.nextInt(30);
        String other = "k" + random.nextInt(30);
        String line =
                switch (random.nextInt(8)) {
                    case 0 -> "MOVE " + key + " " + (1 - database);
                    case 1 -> "COPY " + key + " " + other + " DB " + (1 - database) + " REPLACE";
                    case 2 -> "LMOVE " + key + " " + other + " LEFT RIGHT";
                    case 3 -> "SORT " + key + " LIMIT 0 5 STORE " + other;
                    case 4 -> random.nextInt(20) == 0 ? "SWAPDB 0 1" : "DEL " + key + " " + other;
                    default -> "RPUSH " + key + " " + random.nextInt(1000);
                };
        node.run(database, line);
    }
}
