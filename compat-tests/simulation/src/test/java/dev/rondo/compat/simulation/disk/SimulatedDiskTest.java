package dev.rondo.compat.simulation.disk;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.simulation.disk.SimulatedDisk.Mount;
import dev.rondo.compat.simulation.disk.SimulatedDisk.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class SimulatedDiskTest {
    private final Machine machine = new Machine(1);
    private final SimulatedDisk disk = machine.disk;

    @Test
    void aDeadProcessChangesNothingAndTheNextOneSeesItsWrites() throws IOException {
        FileChannel channel = machine.open("f");
        channel.write(Machine.bytes("x"));
        Path file = machine.path("f");
        FileStore store = Files.getFileStore(file);
        machine.mount.close();
        machine.listen((operation, path, bytes) -> {
            throw new AssertionError("the listener of a dead process was called");
        });
        for (Executable operation : List.<Executable>of(
                () -> channel.write(Machine.bytes("y")),
                () -> channel.read(ByteBuffer.allocate(1), 0),
                () -> channel.truncate(0),
                () -> channel.force(true),
                channel::tryLock,
                store::getUsableSpace,
                () -> Files.delete(file),
                () -> Files.move(file, file.resolveSibling("g")),
                () -> Files.writeString(file, "y"),
                () -> Files.createDirectories(file.resolveSibling("a/b")))) {
            assertThrows(IOException.class, operation);
        }
        machine.listen((operation, path, bytes) -> {});
        machine.start();
        assertEquals("f=x", machine.tree());
    }

    @Test
    void theListenerHearsEachOperation() throws IOException {
        List<String> heard = new ArrayList<>();
        machine.listen((operation, path, bytes) -> heard.add(operation + " " + path + " " + bytes));
        try (FileChannel channel = machine.open("f")) {
            channel.write(new ByteBuffer[] {Machine.bytes("ab"), Machine.bytes("c")});
            channel.force(false);
            channel.read(ByteBuffer.allocate(2), 0);
        }
        assertEquals(List.of("METADATA /f 0", "WRITE /f 3", "SYNC /f 3", "READ /f 2"), heard);
    }

    @Test
    void aWriteHasNoEffectIfTheListenerThrowsOrClosesIt() throws IOException {
        FileChannel channel = machine.open("f");
        machine.duringNext(Operation.WRITE, same -> {
            throw new IOException("broken");
        });
        assertThrows(IOException.class, () -> channel.write(Machine.bytes("x")));
        machine.duringNext(Operation.WRITE, same -> channel.close());
        assertThrows(ClosedChannelException.class, () -> channel.write(Machine.bytes("x")));
        machine.duringNext(Operation.METADATA, same -> same.powerCut());
        assertThrows(IOException.class, () -> machine.createDirectories("a"));
        assertEquals(0, disk.usedBytes());
        assertFalse(Files.exists(machine.path("a")));
    }

    @Test
    void aSuspendedAppendLandsAfterWhatOthersHaveWrittenMeanwhile() throws IOException {
        machine.duringNext(Operation.WRITE, same -> same.write("f", 0, "first"));
        Files.writeString(machine.path("f"), "second", CREATE, APPEND);
        assertEquals("firstsecond", machine.read("f"));
    }

    @Test
    void aDeletedFileStaysReadableAndTakesSpaceUntilItsProcessDies() throws IOException {
        machine.write("f", 0, "abc");
        FileChannel channel = machine.open("f");
        Files.delete(machine.path("f"));
        assertEquals(3, channel.read(ByteBuffer.allocate(9)));
        assertEquals(3, disk.usedBytes());
        machine.mount.close();
        assertEquals(0, disk.usedBytes());
    }

    @Test
    void aLockKeepsOthersOutUntilItsProcessDies() throws IOException {
        FileLock lock = machine.open("lock").tryLock();
        assertThrows(OverlappingFileLockException.class, machine.open("lock")::tryLock);
        Mount first = machine.mount;
        machine.start();
        assertNull(machine.open("lock").tryLock());
        assertNull(machine.open("lock").tryLock(0, Long.MAX_VALUE, true));
        first.close();
        assertFalse(lock.isValid());
        assertNotNull(machine.open("lock").tryLock(0, Long.MAX_VALUE, true));
        machine.start();
        assertNotNull(machine.open("lock").tryLock(0, Long.MAX_VALUE, true));
    }

    @Test
    void aWriteThatDoesNotFitIsShortAndTheNextOneFails() throws IOException {
        disk.capacity(3);
        FileChannel channel = machine.open("f");
        ByteBuffer[] buffers = {Machine.bytes("ab"), Machine.bytes("cde")};
        assertEquals(3, channel.write(buffers));
        assertEquals(2, buffers[1].remaining());
        IOException failure = assertThrows(IOException.class, () -> channel.write(buffers));
        assertEquals("No space left on device", failure.getMessage());
        assertEquals("abc", machine.read("f"));
        assertEquals(1, disk.refusedWrites());
    }

    @Test
    void anOverfullDiskAllowsOverwritingButNoCreation() throws IOException {
        machine.write("f", 0, "abcd");
        disk.capacity(2);
        machine.write("f", 2, "xyz");
        assertThrows(FileSystemException.class, () -> machine.open("g"));
        assertThrows(FileSystemException.class, () -> machine.createDirectories("a"));
        assertEquals("f=abxy", machine.tree());
        machine.truncate("f", 1);
        machine.createDirectories("a");
    }

    @Test
    void aFileStoreStaysCurrent() throws IOException {
        FileStore store = Files.getFileStore(machine.path("/"));
        assertEquals(1L << 40, store.getTotalSpace());
        disk.capacity(10);
        machine.write("f", 0, "abc");
        assertEquals(List.of(10L, 7L), List.of(store.getTotalSpace(), store.getUsableSpace()));
        disk.capacity(1);
        assertEquals(0, store.getUsableSpace());
    }

    @Test
    void aWipeLeavesOnlyTheRoot() throws IOException {
        machine.store("f", "abc");
        FileChannel channel = machine.open("f");
        disk.wipe();
        assertFalse(channel.isOpen());
        machine.powerCut();
        assertEquals("", machine.tree());
        assertEquals(0, disk.usedBytes());
    }

    @Test
    void theOrderOfAListingDependsOnlyOnTheSeed() throws IOException {
        assertEquals(listing(1), listing(1));
        assertNotEquals(listing(1), listing(2));
        assertEquals(
                List.of("/a1", "/a2", "/a3", "/a4", "/a5"),
                listing(1).stream().sorted().toList());
    }

    private static List<String> listing(long seed) throws IOException {
        Machine other = new Machine(seed);
        other.createDirectories("a1", "a2", "a3", "a4", "a5", "b");
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> paths = Files.newDirectoryStream(other.path("/"), "a*")) {
            paths.forEach(path -> names.add(path.toString()));
        }
        return names;
    }

    @Test
    void aFileHasOnlyBasicAttributesAndEachWriteMakesItNewer() throws IOException {
        Path file = Files.writeString(machine.path("f"), "a");
        FileTime before = Files.getLastModifiedTime(file);
        machine.write("f", 1, "b");
        assertTrue(Files.getLastModifiedTime(file).compareTo(before) > 0);
        Files.setAttribute(file, "basic:lastModifiedTime", before);
        assertEquals(
                Map.of("size", 2L, "lastModifiedTime", before), Files.readAttributes(file, "size,lastModifiedTime"));
        assertNull(Files.getFileAttributeView(file, PosixFileAttributeView.class));
        assertThrows(UnsupportedOperationException.class, () -> Files.getAttribute(file, "unix:mode"));
        assertThrows(UnsupportedOperationException.class, file::toFile);
    }

    @Test
    void pagesOfZerosTakeNoMemory() {
        Pages pages = new Pages();
        pages.write(0, new byte[1 << 20], 0, 1 << 20);
        pages.write(5000, new byte[] {1}, 0, 1);
        assertEquals(4096, pages.storedBytes());
        pages.write(5000, new byte[1], 0, 1);
        assertEquals(0, pages.storedBytes());
    }

    @Test
    void aSyncCostsOnlyTheDirtySectors() throws IOException {
        machine.store("f", "x".repeat(1 << 20));
        machine.write("f", 1000, "y");
        List<Long> synced = new ArrayList<>();
        try (FileChannel channel = machine.open("f")) {
            machine.listen((operation, path, bytes) -> synced.add(bytes));
            channel.force(false);
            channel.force(false);
        }
        assertEquals(List.of(512L, 0L), synced);
    }
}
