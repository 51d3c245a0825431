package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files are sparse, and the test says how much is free. */
class DiskBudgetTest {
    private static final long MB = 1 << 20;
    private static final long DATA_BYTES = 128 * MB;
    private final IOException noSpace = new IOException("No space left on device");

    private RaftFolder folder;
    private DiskBudget disk;
    private long freeMb;
    private long nowNs;

    @BeforeEach
    void open(@TempDir Path path) throws IOException {
        folder = new RaftFolder(path);
        Files.createDirectory(folder.wal());
        Files.createDirectory(folder.checkpoints());
        disk = new DiskBudget(folder, () -> freeMb * MB, () -> nowNs, pauseNs -> nowNs += pauseNs);
    }

    private void file(String name, long sizeMb) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(folder.path().resolve(name).toFile(), "rw")) {
            file.setLength(sizeMb * MB);
        }
    }

    private boolean isFullWith(long mb) {
        freeMb = mb;
        disk.measure(DATA_BYTES);
        return disk.isFull();
    }

    @Test
    void theLogIsGivenUpLongBeforeWritesAreRefused() throws IOException {
        file("log/segment", 150);
        freeMb = 362;
        assertFalse(disk.measure(DATA_BYTES));

        file("log/segment", 170);
        freeMb = 342;
        assertTrue(disk.measure(DATA_BYTES));
        assertFalse(disk.isFull());
    }

    @Test
    void aDiskIsFullWhileTheNextCheckpointStillFits() {
        assertFalse(isFullWith(193));
        assertTrue(isFullWith(192));
        assertTrue(isFullWith(200));
        assertFalse(isFullWith(210));
    }

    @Test
    void aCheckpointMayUseTheRoomThatWasKeptForIt() throws IOException {
        file("checkpoints/0-9-1.rdb", 128);
        file("checkpoints/0-own.tmp", 128);
        assertFalse(isFullWith(70));

        Files.move(
                folder.checkpoints().resolve("0-own.tmp"), folder.checkpoints().resolve("0-10-1.rdb"));
        nowNs += TimeUnit.SECONDS.toNanos(3);
        assertFalse(isFullWith(70));

        Files.delete(folder.checkpoints().resolve("0-9-1.rdb"));
        assertFalse(isFullWith(70), "the file system may still be freeing it");
        nowNs += TimeUnit.SECONDS.toNanos(3);
        assertTrue(isFullWith(70));
    }

    @Test
    void aRefusedWriteUsesTheReserveAndThenWaitsUntilTheNodeStops() throws IOException {
        assertFalse(isFullWith(1000));
        assertEquals(DiskReserve.MIN_BYTES, Files.size(folder.reserve()));
        while (Files.size(folder.reserve()) > 0) {
            assertTrue(disk.awaitRoom(noSpace));
            assertEquals(0, nowNs);
        }
        assertTrue(disk.isFull());

        AtomicBoolean isAlive = new AtomicBoolean();
        disk.watched(neverRun -> {}).execute(() -> isAlive.set(true));
        assertTrue(disk.awaitRoom(noSpace));
        assertTrue(nowNs > 0);
        assertTrue(isAlive.get());

        disk.stopWaiting();
        assertFalse(disk.awaitRoom(noSpace));
    }

    @Test
    void otherErrorsAreNotWaitedFor() {
        assertFalse(disk.awaitRoom(new IOException("Input/output error")));
    }
}
