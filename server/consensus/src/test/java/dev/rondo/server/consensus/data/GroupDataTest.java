package dev.rondo.server.consensus.data;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.UnexplainedRepairs;
import dev.rondo.server.commit.WriteProgress;
import dev.rondo.server.config.Form;
import dev.rondo.server.consensus.data.MemoryCluster.Node;
import dev.rondo.server.consensus.data.MemoryCluster.Reply;
import dev.rondo.server.keyspace.GroupRole;
import dev.rondo.server.resp.Ascii;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class GroupDataTest {
    @TempDir
    Path folder;

    private MemoryCluster group;

    private Node start(String mode) {
        return start(Form.REPLICATED, mode);
    }

    private Node start(Form form, String mode) {
        group = MemoryCluster.of(folder, form, mode);
        group.primary().run(0, "RPUSH queue a b c");
        group.heal();
        return group.primary();
    }

    @ParameterizedTest
    @CsvSource({"async, false, false", "replica, true, false", "raft, true, true"})
    void theModeSaysWhichRepliesNeedAQuorum(String mode, boolean writeWaits, boolean readWaits) {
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
        assertEquals(readWaits ? RaftCommits.UNCONFIRMED_READ : null, read.error());
    }

    @ParameterizedTest
    @CsvSource({"async, false", "replica, true", "raft, true"})
    void aWriteThatChangesNothingWaitsLikeOtherWrites(String mode, boolean waits) {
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
            assertEquals(waits ? RaftCommits.UNCONFIRMED_READ : null, reply.error());
        }
    }

    @ParameterizedTest
    @CsvSource({"REPLICATED, async", "SHARDED, raft"})
    void aDeposedPrimaryRollsBackWithoutLoadingItsKeysAgain(Form form, String mode) {
        Node old = start(form, mode);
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
        if (form == Form.REPLICATED) {
            next.run(0, "SWAPDB 0 1");
        }
        group.heal();
        assertEquals(
                form == Form.REPLICATED ? Set.of("0:taken", "1:queue") : Set.of("1:taken", "0:queue"),
                old.contents().keySet());
        assertEquals(5001, old.info("raft_writes_rolled_back"));
        assertEquals(1, old.loads());
    }

    @ParameterizedTest
    @CsvSource({
        "REPLICATED, async, FLUSHALL, 2",
        "REPLICATED, async, APPEND large x, 1",
        "SHARDED, raft, FLUSHALL, 2",
        "SHARDED, raft, FLUSHDB, 2",
        "SHARDED, raft, APPEND large x, 1"
    })
    @Tag("slow")
    void aLostFlushNeedsTheCheckpointAndALargeKeyDoesNot(Form form, String mode, String lost, int loads) {
        Node old = start(form, mode);
        old.run(0, "SETRANGE large " + (lost.startsWith("FLUSH") ? 0 : 17 << 20) + " x");
        group.heal();
        old.isCutOff = true;
        old.run(0, lost);
        group.primary().run(0, "DEL queue");

        group.heal();
        assertEquals(loads, old.loads());
    }

    @Test
    void aWriteThatEndsAfterItsTermIsRefusedAndRolledBack() {
        start("async");
        Node replica = group.replicas().get(0);

        assertEquals(RaftCommits.ROLLED_BACK, replica.run(0, "DEL queue").error());
        assertEquals(GroupRole.LOADING, replica.databases.groupRole());
        group.heal();
        assertEquals(1, replica.loads());
    }

    @Test
    void aLateWriteToAnExpiredKeyLeavesNothingBehind() {
        Node primary = start("raft");
        Node replica = group.replicas().get(0);
        primary.run(0, "PEXPIRE queue 1");
        group.heal();

        replica.commandTimeMs += 1000;
        replica.run(0, "RPUSH queue late");
        primary.run(0, "DEL queue");
        group.heal();
        assertEquals(Set.of(), replica.contents().keySet());
    }

    @Test
    void aGroupServesAgainAfterAllNodesHadDirtyKeys() {
        Node primary = start("raft");
        group.nodes.forEach(node -> node.isCutOff = true);
        group.until(() -> primary.term() == 0);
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
        assertEquals(2, away.loads());
        group.nodes.forEach(node -> assertNotNull(node.scripts.cache().find(sha1)));
    }

    @Test
    void inModeAsyncTheFirstWriteLeavesAtOnceAndTheNextOnesGather() {
        Node primary = start("async");
        List<WriteProgress> writes = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            primary.run(0, "INCR counter");
            writes.add(writesSoFar(primary));
            group.pass(Duration.ofMillis(1));
        }

        assertEquals(
                List.of(2, 0),
                writes.stream().map(WriteProgress::replicasThatReceived).toList());
        group.pass(Duration.ofMillis(4));
        assertEquals(2, writes.get(1).replicasThatReceived());
    }

    @Test
    void waitCountsAReplicaThatLacksOnlyDigestsOfTheScrub() {
        Node primary = start("async");
        group.until(() -> writesSoFar(primary).replicasThatSynced() == 2);
        primary.isCutOff = true;

        long offset = primary.log().offset();
        primary.state().scrub().step(requireNonNull(primary.log().term()));
        assertEquals(offset + 1, primary.log().offset());
        assertEquals(2, writesSoFar(primary).replicasThatReceived());

        primary.run(0, "INCR counter");
        assertEquals(0, writesSoFar(primary).replicasThatReceived());
    }

    @Test
    void waitDoesNotCountAReplicaThatIsGone() {
        Node primary = start("async");
        group.until(() -> writesSoFar(primary).replicasThatSynced() == 2);

        group.replicas().get(0).isCutOff = true;

        group.until(() -> writesSoFar(primary).replicasThatReceived() == 1);
        assertEquals(1, writesSoFar(primary).replicasThatSynced());
    }

    private static WriteProgress writesSoFar(Node primary) {
        return requireNonNull(new LogProgress(primary.log(), primary.data.commits()).writesSoFar());
    }

    @Test
    void theMemoryAccountLearnsTheSizeOfTheLogs() {
        Node primary = start("async");
        primary.isCutOff = true;
        primary.run(0, "SET large " + "x".repeat(3 << 20));
        group.until(() -> primary.databases.memory().usage().logBytes() > 3 << 20);
    }

    @ParameterizedTest
    @CsvSource({"REPLICATED, async", "SHARDED, raft"})
    void writesAreHeldBackWhileTooManyAreNotCommitted(Form form, String mode) {
        Node primary = start(form, mode);
        primary.run(0, "SET large " + "x".repeat(primary.data.options().maxUnappliedBytes()));

        assertFalse(primary.pauseGate.isOpen());
        group.until(primary.pauseGate::isOpen);
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void allNodesAgreeAfterRandomWritesPartitionsAndCheckpoints(Form form) {
        runAtRandom(form, false);
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    @UnexplainedRepairs.Expected
    @Tag("slow")
    void allNodesAlsoAgreeIfSomeEffectsFail(Form form) {
        runAtRandom(form, true);
        group.nodes.forEach(node -> assertTrue(node.info("raft_keys_repaired") > 0));
    }

    /** Only a replicated server lets a request end after its term, and has SWAPDB. */
    private void runAtRandom(Form form, boolean hasBugs) {
        boolean isReplicated = form == Form.REPLICATED;
        start(form, isReplicated ? "async" : "raft");
        SplittableRandom random = new SplittableRandom(1);
        for (int step = 1; step <= Integer.getInteger("rondo.steps", 1500); step++) {
            for (Node node : group.nodes) {
                if (node.term() > 0 || isReplicated && random.nextInt(300) == 0) {
                    writeAtRandom(node, random, isReplicated);
                    if (hasBugs && random.nextInt(8) == 0) {
                        node.run(random.nextInt(2), "UNREPLAYABLE k" + random.nextInt(30));
                    }
                }
                if (random.nextInt(node.isCutOff || node.term() > 0 ? 30 : 300) == 0) {
                    node.isCutOff = !node.isCutOff;
                }
                node.wantsCheckpoint |= random.nextInt(400) == 0;
            }
            group.tick();
            if (step % 150 == 0) {
                group.heal();
            }
        }
        assertTrue(group.nodes.stream().anyMatch(node -> node.info("raft_writes_rolled_back") > 0));
    }

    private static void writeAtRandom(Node node, SplittableRandom random, boolean maySwap) {
        int database = random.nextInt(2);
        String key = "k" + random.nextInt(30);
        String other = "k" + random.nextInt(30);
        String line = switch (random.nextInt(8)) {
            case 0 -> "MOVE " + key + " " + (1 - database);
            case 1 -> "COPY " + key + " " + other + " DB " + (1 - database) + " REPLACE";
            case 2 -> "LMOVE " + key + " " + other + " LEFT RIGHT";
            case 3 -> "SORT " + key + " LIMIT 0 5 STORE " + other;
            case 4 -> maySwap && random.nextInt(20) == 0 ? "SWAPDB 0 1" : "DEL " + key + " " + other;
            default -> "RPUSH " + key + " " + random.nextInt(1000);
        };
        node.run(database, line);
    }
}
