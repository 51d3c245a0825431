package dev.rondo.server.cluster.raft.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.RaftGroup;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.command.IdleScript;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointPolicyTest {
    private static final int MEGABYTE = 1 << 20;
    private static final RaftLogBudget BUDGET = new RaftLogBudget(MEGABYTE);

    @TempDir
    Path folder;

    private MemoryCluster cluster;
    private MemoryCluster.Node node;

    @BeforeEach
    void start() throws IOException {
        cluster = new MemoryCluster(folder, 1);
        node = cluster.leader();
    }

    /** Makes the log of the group larger than twice the budget. */
    private void fill() {
        node.run("SET", "{t}a", "x".repeat(3 * MEGABYTE));
        cluster.run();
    }

    private boolean isCut() {
        return node.ask(RaftGroup::logBytes) < MEGABYTE;
    }

    @Test
    void theMemoryAccountLearnsTheSizeOfTheLogs() {
        fill();
        node.tick(node.checkpointer(RaftLogBudget.ofHeap(NodeRuntime.system()), Runnable::run));
        assertTrue(node.databases.memory().usage().logBytes() > 3 * MEGABYTE);
    }

    @Test
    void aRestartNeedNotBringBackMuchDeletedData() {
        CheckpointPolicy checkpointer = node.checkpointer(BUDGET, Runnable::run);
        for (String[] command : new String[][] {{"SETRANGE", "{t}a", "3000000", "x"}, {"DEL", "{t}a"}}) {
            node.run(command);
            cluster.run();
            node.tick(checkpointer);
            Path latest =
                    node.checkpoints.file(MemoryCluster.GROUP, node.ask(raft -> raft.snapshotAt(raft.commitIndex())));
            assertEquals(command[0].equals("DEL"), Files.exists(latest));
        }
    }

    @Test
    void aFailedCheckpointLeavesNoFileAndIsRepeatedAfterAPause() throws IOException {
        CheckpointPolicy checkpointer = node.checkpointer(BUDGET, Runnable::run);
        fill();
        Path obstacle =
                node.checkpoints.file(MemoryCluster.GROUP, node.ask(raft -> raft.snapshotAt(raft.commitIndex())));
        Files.createDirectory(obstacle);
        node.tick(checkpointer);
        assertFalse(Files.exists(node.checkpoints.temporary(MemoryCluster.GROUP, "own")));
        Files.delete(obstacle);
        node.tick(checkpointer);
        assertFalse(isCut());
        assertTrue(checkpointer.isDiskFailing());
        cluster.pass(Duration.ofSeconds(5));
        node.tick(checkpointer);
        assertTrue(isCut());
        assertEquals(1, checkpointer.failures());
        assertFalse(checkpointer.isDiskFailing());
    }

    @Test
    void theLogIsKeptForAVoterThatIsAway() {
        CheckpointPolicy checkpointer = node.checkpointer(new RaftLogBudget(64 * MEGABYTE), Runnable::run);
        for (int i = 0; i < 3; i++) {
            fill();
        }
        node.isVoterAway = true;
        node.tick(checkpointer);
        assertFalse(isCut());
        node.isVoterAway = false;
        node.tick(checkpointer);
        assertTrue(isCut());
    }

    @Test
    void aCheckpointThatGetsNoThreadIsCountedAndRepeatedAfterAPause() {
        AtomicBoolean hasThreads = new AtomicBoolean();
        CheckpointPolicy checkpointer = node.checkpointer(BUDGET, task -> {
            if (!hasThreads.get()) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            task.run();
        });
        fill();
        node.tick(checkpointer);
        node.tick(checkpointer);
        assertEquals(1, checkpointer.failures());
        assertTrue(refusesWrites());
        hasThreads.set(true);
        cluster.pass(Duration.ofSeconds(5));
        node.tick(checkpointer);
        assertTrue(isCut());
        assertFalse(refusesWrites());
    }

    @Test
    void leavingTheGroupBeforeTheTurnOfItsCheckpointIsNoFailure() {
        Queue<Runnable> writer = new ArrayDeque<>();
        CheckpointPolicy checkpointer = node.checkpointer(BUDGET, writer::add);
        for (int group = 0; group < 2; group++) { // these come first
            node.found(group);
            node.pad(group, MEGABYTE);
        }
        fill();
        node.tick(checkpointer);
        node.leave();
        runAll(writer);
        assertEquals(0, checkpointer.failures());
    }

    @Test
    void leavingTheGroupBeforeItsCheckpointCountsIsNoFailure() {
        Queue<Runnable> writer = new ArrayDeque<>();
        CheckpointPolicy checkpointer = node.checkpointer(BUDGET, writer::add);
        fill();
        node.tick(checkpointer);
        writer.remove().run();
        node.leave();
        cluster.run();
        assertEquals(0, checkpointer.failures());
    }

    private void runAll(Queue<Runnable> writer) {
        while (!writer.isEmpty()) {
            writer.remove().run();
            cluster.run();
        }
    }

    @Test
    void aCheckpointAlsoCutsWhatWasWrittenWhileItWaited() {
        for (int group = 0; group < 2; group++) { // these come first
            node.found(group);
            node.pad(group, MEGABYTE);
        }
        fill();
        Queue<Runnable> writer = new ArrayDeque<>();
        node.tick(node.checkpointer(BUDGET, writer::add));
        fill();
        runAll(writer);
        assertTrue(isCut());
    }

    @Test
    void aGroupWithALargeCheckpointGetsTheNextOneLater() {
        CheckpointPolicy checkpointer = node.checkpointer(new RaftLogBudget(1024L * MEGABYTE), Runnable::run);
        String noise = new Random(1) // LZF can't compress it
                .ints(MEGABYTE, '0', 'z')
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
        for (int i = 0; i < 24; i++) {
            node.run("SET", "{t}" + i, noise);
        }
        cluster.run();
        node.tick(checkpointer);
        assertTrue(isCut());
        node.pad(MemoryCluster.GROUP, 10 * MEGABYTE);
        node.tick(checkpointer);
        assertFalse(isCut());
        node.pad(MemoryCluster.GROUP, 3 * MEGABYTE);
        node.tick(checkpointer);
        assertTrue(isCut());
    }

    private boolean refusesWrites() {
        return node.commits.writeRefusal(node.databases.get(0).slot(SlotGroups.first(MemoryCluster.GROUP))) != null;
    }

    /** A lack of memory is the likely cause. A closed file system throws an unchecked exception too. */
    @Test
    void aCheckpointThatFailsWithoutAnIoErrorCountsAsFailed() throws IOException {
        CheckpointFolder closed;
        try (FileSystem zip = FileSystems.newFileSystem(folder.resolve("closed.zip"), Map.of("create", "true"))) {
            closed = new CheckpointFolder(Files.createDirectory(zip.getPath("checkpoints")));
        }
        CheckpointPolicy checkpointer = node.checkpointer(closed, BUDGET, Runnable::run);
        fill();
        node.tick(checkpointer);
        node.tick(checkpointer);
        assertTrue(refusesWrites());
    }

    @Test
    void writesAreRefusedWhileAScriptPreventsTheCheckpointOfALargeLog() {
        CheckpointPolicy checkpointer = node.checkpointer(BUDGET, Runnable::run);
        fill();
        IdleScript script = new IdleScript();
        node.commands.begin(script, 1, "SET", "{t}b", "1");
        node.tick(checkpointer);
        node.tick(checkpointer);
        assertTrue(refusesWrites());
        node.commands.end(script);
        node.tick(checkpointer);
        assertFalse(refusesWrites());
    }

    @Test
    void writesAreRefusedOnlyIfTheCheckpointOfALargeLogTakesLong() {
        CheckpointPolicy checkpointer = node.checkpointer(BUDGET, neverRun -> {});
        fill();
        node.tick(checkpointer);
        assertFalse(refusesWrites());
        cluster.pass(Duration.ofSeconds(3));
        node.tick(checkpointer);
        assertTrue(refusesWrites());
    }
}
