package dev.rondo.server.consensus.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.IdleScript;
import dev.rondo.server.consensus.data.MemoryCluster;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with three groups of a sharded cluster. */
class CheckpointPolicyTest {
    private static final int KILOBYTE = 1 << 10;
    private static final int LIMIT_BYTES = 64 * KILOBYTE;
    /** In the order of their groups. */
    private static final String FIRST = "b";

    private static final String SECOND = "c";
    private static final String KEY = "{t}";
    private static final int GROUP = MemoryCluster.groupOf(KEY);
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private MemoryCluster cluster;
    private MemoryCluster.Node node;
    private CheckpointPolicy policy;

    @BeforeEach
    void start(@TempDir Path folder) {
        cluster = MemoryCluster.sharded(folder, 1, KEY, FIRST, SECOND);
        node = cluster.primary();
        cluster.checkpointLogBytes = LIMIT_BYTES;
        node.crash();
        node.start();
        Stream.of(KEY, FIRST, SECOND).forEach(key -> cluster.lead(key, node));
        policy = node.data.checkpoints();
    }

    /** Lets the log of a key's group grow, but not its data. */
    private void pad(String key, int bytes) {
        node.run(0, "SET " + key + " " + "x".repeat(bytes));
        node.run(0, "DEL " + key);
        cluster.run();
    }

    /** Makes the log so long that writes are refused unless its checkpoint succeeds. */
    private void fill() {
        pad(KEY, 9 * LIMIT_BYTES);
    }

    private boolean isCut(String key) {
        return node.storedLogBytes(MemoryCluster.groupOf(key)) < KILOBYTE / 2;
    }

    private boolean refusesWrites(String key) {
        return node.data.commits().writeRefusal(node.databases.get(0).slotOf(Ascii.bytes(key))) != null;
    }

    // ---- when checkpoints are due ----

    @Test
    void aShortLogGetsACheckpointOnlyIfAllLogsTogetherAreTooLong() {
        pad(KEY, LIMIT_BYTES / 4);
        pad(FIRST, LIMIT_BYTES / 2);
        pad(SECOND, KILOBYTE / 2);
        cluster.tick();
        assertEquals(0, policy.written());
        pad(FIRST, LIMIT_BYTES / 4);
        cluster.tick();
        assertTrue(isCut(KEY));
        assertTrue(isCut(FIRST));
        assertFalse(isCut(SECOND), "it has less than an equal part");
    }

    @Test
    void aGroupWithMuchDataGetsItsCheckpointLater() {
        node.run(0, "SETRANGE {t}large " + 4 * LIMIT_BYTES + " x");
        pad(KEY, 3 * LIMIT_BYTES);
        pad(FIRST, KILOBYTE);
        cluster.tick();
        assertFalse(isCut(KEY));
        assertTrue(isCut(FIRST));
        pad(KEY, 2 * LIMIT_BYTES);
        cluster.tick();
        assertTrue(isCut(KEY));
    }

    @Test
    void theLogIsKeptForAVoterThatIsAway() {
        node.awaitsVoter = true;
        pad(KEY, 3 * LIMIT_BYTES);
        cluster.tick();
        assertFalse(isCut(KEY));
        node.awaitsVoter = false;
        cluster.tick();
        assertTrue(isCut(KEY));
    }

    @Test
    void aVoterThatIsAwayDoesNotLetTheLogGrowWithoutALimit() {
        node.awaitsVoter = true;
        pad(KEY, 4 * LIMIT_BYTES);
        cluster.tick();
        assertTrue(isCut(KEY));
    }

    @Test
    void aRestartNeedNotBringBackMuchDeletedData() {
        int pieces = 8;
        long bytes = Runtime.getRuntime().maxMemory() / CheckpointPolicy.DELETED_HEAP_FRACTION / (pieces - 1);
        for (int i = 0; i < pieces; i++) {
            node.run(0, "SETRANGE {t}" + i + " " + bytes + " x");
        }
        cluster.tick();
        assertEquals(0, policy.written());
        node.run(0, "FLUSHALL");
        cluster.tick();
        assertEquals(1, policy.written());
    }

    // ---- waiting for a turn ----

    /** Begins the checkpoints of all groups. That of {@link #KEY} waits for the two others. */
    private Queue<Runnable> beginAll() {
        Queue<Runnable> writer = new ArrayDeque<>();
        node.loader = writer::add;
        Stream.of(KEY, FIRST, SECOND).forEach(key -> pad(key, LIMIT_BYTES));
        cluster.tick();
        assertEquals(2, writer.size());
        return writer;
    }

    private void runAll(Queue<Runnable> writer) {
        while (!writer.isEmpty()) {
            writer.remove().run();
            cluster.run();
        }
    }

    @Test
    void aCheckpointAlsoCutsWhatWasWrittenWhileItWaited() {
        Queue<Runnable> writer = beginAll();
        fill();
        runAll(writer);
        assertTrue(isCut(KEY));
    }

    @Test
    void leavingTheGroupBeforeTheTurnOfItsCheckpointIsNoFailure() {
        Queue<Runnable> writer = beginAll();
        node.leave(GROUP);
        runAll(writer);
        assertEquals(0, policy.failures());
    }

    @Test
    void leavingTheGroupBeforeItsCheckpointCountsIsNoFailure() {
        Queue<Runnable> writer = new ArrayDeque<>();
        node.loader = writer::add;
        fill();
        cluster.tick();
        writer.remove().run();
        node.leave(GROUP);
        cluster.run();
        assertEquals(0, policy.failures());
    }

    // ---- failures ----

    @Test
    void aFailedCheckpointLeavesNoFileAndIsRepeatedAfterAPause() throws IOException {
        fill();
        Path obstacle = node.checkpoints.file(GROUP, node.ask(GROUP, raft -> raft.snapshotAt(raft.commitIndex())));
        Files.createDirectory(obstacle);
        cluster.tick();
        assertFalse(Files.exists(node.checkpoints.temporary(GROUP, "own")));
        Files.delete(obstacle);
        cluster.tick();
        assertFalse(isCut(KEY));
        assertTrue(policy.isDiskFailing());
        cluster.pass(PAUSE);
        assertTrue(isCut(KEY));
        assertEquals(1, policy.failures());
        assertFalse(policy.isDiskFailing());
    }

    private void takeThreadsAway() {
        node.loader = task -> {
            throw new OutOfMemoryError("unable to create native thread");
        };
    }

    @Test
    void aCheckpointThatGetsNoThreadIsCountedAndRepeatedAfterAPause() {
        takeThreadsAway();
        fill();
        cluster.tick();
        cluster.tick();
        assertEquals(1, policy.failures());
        assertTrue(refusesWrites(KEY));
        node.loader = null;
        cluster.pass(PAUSE);
        cluster.tick();
        assertTrue(isCut(KEY));
        assertFalse(refusesWrites(KEY));
    }

    @Test
    void onlyALogThatIsFarTooLongRefusesWritesWhileCheckpointsFail() {
        takeThreadsAway();
        pad(KEY, 7 * LIMIT_BYTES);
        pad(FIRST, 2 * KILOBYTE);
        cluster.tick();
        cluster.tick();
        assertEquals(2, policy.failures());
        assertFalse(refusesWrites(KEY));
        pad(KEY, LIMIT_BYTES);
        cluster.tick();
        assertTrue(refusesWrites(KEY));
        assertFalse(refusesWrites(FIRST));
    }

    @Test
    void aSlowCheckpointRefusesNoWrites() {
        node.loader = neverRun -> {};
        fill();
        cluster.tick();
        cluster.pass(PAUSE);
        assertFalse(refusesWrites(KEY));
    }

    @Test
    void writesAreRefusedWhileAScriptPreventsTheCheckpointOfALargeLog() {
        fill();
        IdleScript script = new IdleScript();
        node.commands.begin(script, 1, "SET", "{t}b", "1");
        cluster.tick();
        cluster.tick();
        assertTrue(refusesWrites(KEY));
        node.commands.end(script);
        cluster.tick();
        cluster.tick();
        assertFalse(refusesWrites(KEY));
    }

    /** A lack of memory is the likely cause. */
    @Test
    void aCheckpointThatFailsWithoutAnIoErrorCountsAsFailed() {
        CheckpointWriter writer = new CheckpointWriter(
                node.checkpoints,
                (checkpoint, file) -> {
                    throw new OutOfMemoryError("as the test wants");
                },
                Runnable::run,
                () -> 0);
        fill();
        writer.tick(node.raft, GROUP, true);
        cluster.run();
        assertTrue(writer.hasFailed(GROUP));
        assertFalse(writer.isDiskFailing());
    }
}
