package dev.rondo.server.persistence.aof.file;

import static dev.rondo.server.persistence.aof.file.Logs.TIMEOUT;
import static dev.rondo.server.persistence.aof.file.Logs.append;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class AofWriterTest {
    @TempDir
    Path folder;

    private final FaultyFile file = new FaultyFile();

    private static void eventually(ThrowingRunnable check) {
        Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(1)).untilAsserted(check);
    }

    @Test
    void commandsArriveInOrderWithTheirDatabases() throws IOException {
        try (AofWriter writer = Logs.writer(file, FsyncPolicy.NO)) {
            append(writer, 0, "SET a 1");
            append(writer, 0, "SET b 2", "DEL a");
            append(writer, 3, "SET c 3");
            append(writer, 3);
        }
        assertEquals(List.of("0:SET a 1", "0:SET b 2|0:DEL a", "3:SET c 3"), Logs.read(folder, file.bytes()));
        assertEquals(file.bytes().length, file.onDisk().length);
        assertTrue(file.isClosed());
    }

    @Test
    void unitsLargerThanABlockArrive() throws IOException {
        String large = "x".repeat(300_000);
        String medium = "y".repeat(60_000);
        String[] commands = {"SET a " + large, "SET b " + medium, "SET c " + medium, "SET d " + medium, "SET e " + large
        };
        try (AofWriter writer = Logs.writer(file, FsyncPolicy.NO)) {
            append(writer, 0, commands);
            append(writer, 0, commands[2]);
            append(writer, 0, commands[0]);
        }
        String unit = "0:" + String.join("|0:", commands);
        assertEquals(List.of(unit, "0:" + commands[2], "0:" + commands[0]), Logs.read(folder, file.bytes()));
    }

    /** The log does not copy large values. So they need no new blocks while the disk is busy. */
    @Test
    void largeValuesThatWaitTakeLittleMemory() throws IOException {
        int count = 100;
        byte[][] command = Logs.command("SET a " + "x".repeat(100_000));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long each;
        try (AofWriter writer = Logs.writer(file, FsyncPolicy.NO)) {
            file.stick(true);
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < count; i++) {
                writer.append(0, 1, index -> command);
            }
            each = (threads.getCurrentThreadAllocatedBytes() - before) / count;
            file.stick(false);
        }
        assertTrue(each < 20_000, each + " bytes for each command");
        assertEquals(count, Logs.read(folder, file.bytes()).size());
    }

    @Test
    void aPositionIsSyncedWhenItsCommandsAreOnDisk() throws IOException {
        try (AofWriter writer = Logs.writer(file, FsyncPolicy.ALWAYS)) {
            for (int i = 0; i < 100; i++) {
                long position = append(writer, 0, "SET a " + i);
                eventually(() -> assertTrue(writer.synced() >= position));
                List<String> units = Logs.read(folder, file.onDisk());
                assertEquals("0:SET a " + i, units.getLast());
            }
        }
    }

    @Test
    void everysecSyncsWithoutFurtherCommandsAndNoDoesNot() throws IOException {
        try (AofWriter writer = Logs.writer(file, FsyncPolicy.NO)) {
            long position = append(writer, 0, "SET a 1");
            eventually(() -> assertEquals(position, writer.written()));
            assertTrue(writer.synced() < position);
            writer.policy(FsyncPolicy.EVERYSEC);
            eventually(() -> assertEquals(position, writer.synced()));
            int forces = file.forces();
            assertTrue(writer.flush(TIMEOUT));
            assertTrue(file.forces() <= forces, "nothing new was forced");
        }
    }

    /** What is written survives the end of the process, though not a power failure. */
    @Test
    void everysecWritesOnWhileTheDiskIsBusy() throws IOException {
        try (AofWriter writer = Logs.writer(file, FsyncPolicy.EVERYSEC)) {
            long first = append(writer, 0, "SET a 1");
            eventually(() -> assertEquals(first, writer.synced()));
            file.stickForce(true);
            int forces = file.forces();
            long second = append(writer, 0, "SET a 2");
            eventually(() -> assertTrue(file.forces() > forces));
            long third = append(writer, 0, "SET a 3");
            eventually(() -> assertEquals(third, writer.written()));
            assertEquals(first, writer.synced());
            assertEquals(forces + 1, file.forces(), "one sync at a time");

            file.stickForce(false);
            eventually(() -> assertEquals(third, writer.synced()));
            assertTrue(second < third);
            file.failToForce(true);
            append(writer, 0, "SET a 4");
            eventually(() -> assertNotNull(writer.failure()));
        }
        assertEquals(List.of("0:SET a 1", "0:SET a 2", "0:SET a 3"), Logs.read(folder, file.onDisk()));
    }

    @Test
    void aFullDiskLeavesCompleteBlocksAndItsEndResumesTheLog() throws IOException {
        file.capacity(600);
        AtomicInteger calls = new AtomicInteger();
        AofWriter writer = AofWriter.start(
                NodeRuntime.system(), file, FsyncPolicy.ALWAYS, 1000, Logs.PERIOD_NS, calls::incrementAndGet);
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            append(writer, 0, "SET key " + i, "INCR n");
            expected.add("0:SET key " + i + "|0:INCR n");
        }
        eventually(() -> assertTrue(file.failedWrites() > 3));
        AofFailure failure = writer.failure();
        assertNotNull(failure);
        assertFalse(failure.needsNewBase());
        assertTrue(failure.reason().contains("No space left on device"), failure.reason());
        assertEquals(1, writer.failures());
        assertTrue(writer.isBehind());
        assertFalse(writer.flush(Duration.ofMillis(5)));

        file.capacity(Long.MAX_VALUE);
        eventually(() -> assertNull(writer.failure()));
        assertFalse(writer.isBehind());
        assertTrue(calls.get() > 0);
        writer.close();
        assertEquals(expected, Logs.read(folder, file.bytes()));
    }

    @Test
    void afterAFailedWriteTheFileEndsWithACompleteBlock() throws IOException {
        AofWriter writer = Logs.writer(file, FsyncPolicy.ALWAYS);
        append(writer, 0, "SET a 1");
        assertTrue(writer.flush(TIMEOUT));
        file.capacity(file.size() + 20);
        append(writer, 0, "SET b 2");
        eventually(() -> assertNotNull(writer.failure()));
        assertFalse(writer.close(Duration.ofMillis(20)));
        eventually(() -> assertTrue(file.isClosed()));
        assertEquals(List.of("0:SET a 1"), Logs.read(folder, file.bytes()));
    }

    @Test
    void aFileThatCantBeCutIsCutBeforeTheNextAttempt() throws IOException {
        file.maxWriteBytes(7);
        AofWriter writer = Logs.writer(file, FsyncPolicy.NO);
        append(writer, 0, "SET a 1");
        assertTrue(writer.flush(TIMEOUT));
        file.failToTruncate(true);
        file.capacity(file.size() + 20);
        append(writer, 0, "SET b 2");
        eventually(() -> assertNotNull(writer.failure()));
        file.capacity(Long.MAX_VALUE);
        file.failToTruncate(false);
        writer.close();
        assertEquals(List.of("0:SET a 1", "0:SET b 2"), Logs.read(folder, file.bytes()));
    }

    @Test
    void aFailedForceIsNotRepeatedAndOnlyANewBaseRepairsIt() throws IOException {
        AofWriter writer = Logs.writer(file, FsyncPolicy.ALWAYS);
        long first = append(writer, 0, "SET a 1");
        eventually(() -> assertEquals(first, writer.synced()));
        file.failToForce(true);
        append(writer, 0, "SET b 2");
        eventually(() -> assertNotNull(writer.failure()));
        assertTrue(writer.failure().needsNewBase());
        int forces = file.forces();
        file.failToForce(false);
        long third = append(writer, 0, "SET c 3");
        eventually(() -> assertEquals(third, writer.written()));
        assertFalse(writer.flush(Duration.ofMillis(5)));
        assertEquals(forces, file.forces());
        assertEquals(first, writer.synced());

        FaultyFile next = new FaultyFile();
        long rotated = writer.rotate(next);
        long fourth = append(writer, 0, "SET d 4");
        eventually(() -> assertEquals(fourth, writer.written()));
        assertNotNull(writer.failure());
        assertEquals(first, writer.synced());
        writer.baseCovers(rotated);
        eventually(() -> assertEquals(fourth, writer.synced()));
        assertNull(writer.failure());
        assertEquals(1, writer.failures());
        writer.close();
        assertEquals(List.of("0:SET d 4"), Logs.read(folder, next.onDisk()));
    }

    @Test
    void aUnitWithoutMemoryEndsTheLogUntilThereIsANewBase() throws IOException {
        AofWriter writer = Logs.writer(file, FsyncPolicy.ALWAYS);
        append(writer, 0, "SET a 1");
        long lost = writer.append(0, 2, i -> {
            if (i == 1) {
                throw new OutOfMemoryError("test");
            }
            return Logs.command("SET b 2");
        });
        long later = append(writer, 0, "SET c 3");
        assertTrue(later > lost);
        eventually(() -> assertNotNull(writer.failure()));
        assertTrue(writer.synced() < lost);
        FaultyFile next = new FaultyFile();
        long rotated = writer.rotate(next);
        append(writer, 0, "SET d 4");
        writer.baseCovers(rotated);
        assertTrue(writer.flush(TIMEOUT));
        assertNull(writer.failure());
        writer.close();
        assertEquals(List.of("0:SET a 1"), Logs.read(folder, file.bytes()));
        assertEquals(List.of("0:SET d 4"), Logs.read(folder, next.bytes()));
    }

    @Test
    void whatABaseCoversNeedNotBeWrittenToAFullFile() throws IOException {
        file.capacity(10);
        AofWriter writer = Logs.writer(file, FsyncPolicy.ALWAYS);
        append(writer, 0, "SET a 1");
        FaultyFile next = new FaultyFile();
        long rotated = writer.rotate(next);
        append(writer, 0, "SET b 2");
        eventually(() -> assertNotNull(writer.failure()));
        writer.baseCovers(rotated);
        assertTrue(writer.flush(TIMEOUT));
        assertNull(writer.failure());
        writer.close();
        assertTrue(file.isClosed());
        assertEquals(List.of("0:SET b 2"), Logs.read(folder, next.bytes()));
    }

    @Test
    void aDiskThatHangsIsAFailureUntilItAnswers() throws IOException {
        try (AofWriter writer = Logs.writer(file, FsyncPolicy.EVERYSEC)) {
            IntStream.range(0, AofWriter.STALL_TICKS).forEach(i -> writer.tick());
            assertNull(writer.failure(), "nothing waits for the disk");

            file.stickForce(true);
            append(writer, 0, "SET a 1");
            IntStream.range(0, AofWriter.STALL_TICKS).forEach(i -> writer.tick());
            assertNotNull(writer.failure());

            file.stickForce(false);
            assertTrue(writer.flush(TIMEOUT));
            writer.tick();
            assertNull(writer.failure());
        }
    }

    @Test
    void discardedCommandsNeedANewBaseEvenWhenTheDiskHasRoomAgain() throws IOException {
        file.capacity(10);
        FaultyFile next = new FaultyFile();
        try (AofWriter writer = Logs.writer(file, FsyncPolicy.ALWAYS)) {
            append(writer, 0, "SET a 1");
            eventually(() -> assertNotNull(writer.failure()));
            writer.discard(new IOException("too much"));
            append(writer, 0, "SET b 2");
            file.capacity(Long.MAX_VALUE);
            eventually(() ->
                    assertTrue(writer.failure() != null && writer.failure().needsNewBase()));

            writer.baseCovers(writer.rotate(next));
            append(writer, 0, "SET c 3");
            eventually(() -> assertNull(writer.failure()));
        }
        assertEquals(List.of("0:SET c 3"), Logs.read(folder, next.bytes()));
    }

    @Test
    void appendsDontWaitForAStuckDisk() throws IOException {
        file.stick(true);
        AofWriter writer =
                AofWriter.start(NodeRuntime.system(), file, FsyncPolicy.ALWAYS, 100_000, Logs.PERIOD_NS, () -> {});
        String value = "x".repeat(1000);
        for (int i = 0; i < 1000; i++) {
            append(writer, 0, "SET " + i + " " + value);
        }
        assertTrue(writer.isBehind());
        assertFalse(writer.flush(Duration.ofMillis(5)));
        file.stick(false);
        assertTrue(writer.flush(TIMEOUT));
        assertFalse(writer.isBehind());
        writer.close();
        assertEquals(1000, Logs.read(folder, file.bytes()).size());
    }

    @Test
    void eachFileHasItsPartOfWhatFourThreadsAppend() throws Exception {
        int perThread = 20_000;
        int threads = 4;
        List<FaultyFile> files = new ArrayList<>(List.of(file));
        file.maxWriteBytes(100_000);
        AofWriter writer = Logs.writer(file, FsyncPolicy.EVERYSEC);
        append(writer, 0, "ECHO 0"); // each file gets its number, because the threads may end before a rotation
        AtomicInteger appended = new AtomicInteger();
        List<Thread> all = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            String name = "thread" + i;
            Thread thread = new Thread(() -> {
                for (int n = 0; n < perThread; n++) {
                    append(writer, n / 100 % 2, "SET " + name + " " + n, "PING");
                    appended.incrementAndGet();
                }
            });
            thread.start();
            all.add(thread);
        }
        for (int i = 1; i < 5; i++) {
            int part = i * threads * perThread / 5;
            eventually(() -> assertTrue(appended.get() >= part));
            FaultyFile next = new FaultyFile();
            files.add(next);
            writer.rotate(next);
            append(writer, 0, "ECHO " + i);
        }
        for (Thread each : all) {
            each.join();
        }
        writer.close();
        int[] next = new int[threads];
        for (FaultyFile each : files) {
            List<String> units = new ArrayList<>(Logs.read(folder, each.onDisk()));
            assertTrue(units.remove("0:ECHO " + files.indexOf(each)));
            for (String unit : units) {
                int thread = unit.charAt("0:SET thread".length()) - '0';
                int n = next[thread]++;
                int database = n / 100 % 2;
                assertEquals(database + ":SET thread" + thread + " " + n + "|" + database + ":PING", unit);
            }
        }
        for (int each : next) {
            assertEquals(perThread, each);
        }
    }

    @Test
    void redisIgnoresEveryLineThatIsNotACommand() throws IOException {
        try (AofWriter writer = Logs.writer(file, FsyncPolicy.ALWAYS)) {
            append(writer, 0, "SET a 1");
        }
        String text = Ascii.string(file.bytes()).replaceAll("#[^\n]*\r\n", "");
        assertEquals("*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n", text);
    }

    @Test
    void whatAFailedForceHasDroppedIsNotDamage() throws IOException {
        try (AofWriter writer = Logs.writer(file, FsyncPolicy.ALWAYS)) {
            append(writer, 0, "SET a 1");
            assertTrue(writer.flush(Logs.TIMEOUT));
            file.failToForce(true);
            append(writer, 0, "SET b 2");
        }
        byte[] left = file.bytes();
        int synced = file.onDisk().length;
        Arrays.fill(left, synced, synced + 20, (byte) 0);
        AofEnd end = AofReader.read(Files.write(folder.resolve("left"), left), unit -> {});
        assertEquals(synced, end.size());
        assertTrue(end.isAtLoss());
    }
}
