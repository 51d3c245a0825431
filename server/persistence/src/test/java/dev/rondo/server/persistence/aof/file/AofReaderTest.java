package dev.rondo.server.persistence.aof.file;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.file.FileFormat.UnknownVersionException;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AofReaderTest {
    private static final int VERSION_OFFSET = "#rondo-format aof ".length();

    private static final String SELECT_0 = "*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n";
    private static final String SET = "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n";
    private static final String MULTI = "*1\r\n$5\r\nMULTI\r\n";
    private static final String EXEC = "*1\r\n$4\r\nEXEC\r\n";

    @TempDir
    Path folder;

    private Path path;
    private final List<String> written = new ArrayList<>();
    private final List<String> read = new ArrayList<>();

    @BeforeEach
    void setUp() {
        path = folder.resolve("log");
    }

    /** Writes a log of at least this size, in many blocks. */
    private FaultyFile log(int bytes, FsyncPolicy policy) throws IOException {
        FaultyFile file = new FaultyFile();
        Random random = new Random(bytes);
        try (AofWriter writer = Logs.writer(file, policy)) {
            for (long position = 0; position < bytes; ) {
                String[] unit = new String[1 + random.nextInt(3)];
                for (int i = 0; i < unit.length; i++) {
                    unit[i] = "SET key" + written.size() + " " + "v".repeat(1 + random.nextInt(bytes / 32));
                }
                int database = random.nextInt(5) / 4;
                position = Logs.append(writer, database, unit);
                written.add(database + ":" + String.join("|" + database + ":", unit));
                if (random.nextInt(3) > 0) {
                    awaitWritten(writer, position);
                }
            }
        }
        return file;
    }

    private static void awaitWritten(AofWriter writer, long position) {
        while (writer.written() < position) {
            LockSupport.parkNanos(10_000);
        }
    }

    private AofEnd read() throws IOException {
        read.clear();
        return AofReader.read(path, unit -> read.add(Logs.text(unit)));
    }

    private void assertPrefix(String what) {
        assertTrue(
                read.size() <= written.size() && written.subList(0, read.size()).equals(read), what);
    }

    @Test
    void everyCutGivesAnExactPrefix() throws IOException {
        FaultyFile file = log(1 << 16, FsyncPolicy.ALWAYS);
        Random random = new Random(1);
        byte[] bytes = file.bytes();
        Files.write(path, bytes);
        assertFalse(read().isTorn());
        assertEquals(written, read);
        int cuts = 0;
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            int step = 1;
            for (int size = bytes.length - 1; size >= 0; size -= step) {
                step = cuts < 1000 ? 1 : 1 + random.nextInt(120);
                channel.truncate(size);
                AofEnd end = read();
                assertPrefix("cut to " + size);
                assertEquals(size, end.size() + end.lostBytes());
                // A header or a block may end exactly here. Nothing is missing then that the file could tell.
                boolean isAtHeader = size == 0 || bytes[size] == '#';
                assertEquals(!isAtHeader, end.isTorn(), "cut to " + size);
                cuts++;
            }
        }
        assertTrue(cuts > 1000);
    }

    @Test
    void everyFlippedBitOfASmallLogIsNoticed() throws IOException {
        byte[] bytes = log(400, FsyncPolicy.ALWAYS).bytes();
        for (int bit = 0; bit < 8 * bytes.length; bit++) {
            assertFlipIsNoticed(bytes, bit);
        }
    }

    @Test
    void flippedBitsOfALargeLogAreNoticed() throws IOException {
        byte[] bytes = log(1 << 16, FsyncPolicy.EVERYSEC).bytes();
        Random random = new Random(2);
        for (int i = 0; i < 1000; i++) {
            assertFlipIsNoticed(bytes, random.nextInt(8 * bytes.length));
        }
    }

    private void assertFlipIsNoticed(byte[] bytes, int bit) throws IOException {
        if (!Files.exists(path)) {
            Files.write(path, bytes);
        }
        int at = bit / 8;
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {(byte) (bytes[at] ^ 1 << bit % 8)}), at);
            try {
                assertTrue(read().isTorn(), "bit " + bit);
            } catch (CorruptAofException e) {
                assertTrue(e.getMessage().contains("offset"), e.getMessage());
            } catch (UnknownVersionException e) {
                assertEquals(VERSION_OFFSET, at);
            }
            assertPrefix("bit " + bit);
            channel.write(ByteBuffer.wrap(bytes, at, 1), at);
        }
    }

    @Test
    void damageBeforeForcedDataIsNoTornEnd() throws IOException {
        byte[] bytes = log(2000, FsyncPolicy.ALWAYS).bytes();
        String text = Ascii.string(bytes);
        int lastHeader = text.lastIndexOf(BlockHeader.PREFIX);
        Files.write(path, bytes);
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            for (int at = 0; at < lastHeader; at++) {
                channel.write(ByteBuffer.wrap(new byte[] {(byte) (bytes[at] ^ 1)}), at);
                Class<? extends IOException> expected =
                        at == VERSION_OFFSET ? UnknownVersionException.class : CorruptAofException.class;
                IOException e = assertThrows(expected, this::read, "byte " + at);
                assertTrue(e.getMessage().startsWith(path.toString()), e.getMessage());
                channel.write(ByteBuffer.wrap(bytes, at, 1), at);
            }
        }
    }

    @Test
    @Tag("slow")
    void aPowerFailureLosesOnlyWhatWasNotForced() throws IOException {
        int torn = 0;
        for (int seed = 0; seed < 200; seed++) {
            written.clear();
            Random random = new Random(seed);
            FaultyFile file = new FaultyFile();
            int forced = 0;
            AofWriter writer = Logs.writer(file, FsyncPolicy.NO);
            for (int i = 0; i < 40; i++) {
                String command = "SET key" + i + " " + "v".repeat(1 + random.nextInt(700));
                long position = Logs.append(writer, 0, command);
                written.add("0:" + command);
                awaitWritten(writer, position);
                if (random.nextInt(30) == 0) {
                    assertTrue(writer.flush(Logs.TIMEOUT));
                    forced = written.size();
                }
            }
            Files.write(path, file.afterPowerFailure(random));
            writer.close();
            AofEnd end = read();
            assertPrefix("seed " + seed);
            assertTrue(read.size() >= forced, "seed " + seed + ": " + read.size() + " of " + forced + ", " + end);
            torn += end.isTorn() ? 1 : 0;
        }
        assertTrue(torn > 50, "torn: " + torn);
    }

    private AofEnd readText(String text) throws IOException {
        Files.write(path, Ascii.bytes(text));
        return read();
    }

    @Test
    void aFileOfRedisIsReadWithItsTimestamps() throws IOException {
        String text = "#TS:1700000000\r\n" + SELECT_0 + SET + MULTI + "#TS:1700000001\r\n" + SET
                + SELECT_0.replace("$1\r\n0", "$1\r\n9") + SET + EXEC + SET;
        assertFalse(readText(text).isTorn());
        assertEquals(List.of("0:SET a 1", "0:SET a 1|9:SET a 1", "9:SET a 1"), read);
    }

    @Test
    void offsetsAreThoseInTheFile() throws IOException {
        Files.write(path, Ascii.bytes(SELECT_0 + MULTI + SET + SET + EXEC));
        List<Long> offsets = new ArrayList<>();
        AofReader.read(path, unit -> unit.forEach(each -> offsets.add(each.offset())));
        long first = (SELECT_0 + MULTI).length();
        assertEquals(List.of(first, first + SET.length()), offsets);
        offsets.clear();
        AofReader.read(path, first + SET.length() + SET.length() + EXEC.length(), unit -> read.add("none"));
        assertEquals(List.of(), read);
    }

    @Test
    void anOpenTransactionOfRedisIsATornEnd() throws IOException {
        AofEnd end = readText(SET + MULTI + SET);
        assertEquals(new AofEnd(path, SET.length(), MULTI.length() + SET.length(), end.reason()), end);
        assertEquals(List.of("0:SET a 1"), read);
    }

    @Test
    void damageOfAFileOfRedisIsReported() {
        for (String damage : List.of(
                "\0\0\0\0",
                "*0\r\n",
                "*x\r\n",
                "*-1\r\n",
                "*99999999999\r\n",
                "*1\r\n$-1\r\n",
                "*1\r\n$3\r\nSET12" + SET,
                EXEC,
                MULTI + MULTI,
                "#" + "x".repeat(2000) + "\n",
                "*2\r\n$6\r\nSELECT\r\n$2\r\n-1\r\n")) {
            CorruptAofException e = assertThrows(CorruptAofException.class, () -> readText(SET + damage + SET), damage);
            assertTrue(e.getMessage().contains("damaged at offset " + SET.length() + ":"), e.getMessage());
            assertEquals(List.of("0:SET a 1"), read);
        }
    }

    @Test
    void absurdLengthsTakeNoMemory() throws IOException {
        assertTrue(readText(SET + "*2147483000\r\n$3\r\n").isTorn());
        assertTrue(readText(SET + "*1\r\n$2147483000\r\n" + "x".repeat(100)).isTorn());
    }

    @Test
    void redisMayContinueAFileAndTheWriterAfterIt() throws IOException {
        log(2000, FsyncPolicy.ALWAYS).save(path);
        Files.write(path, Ascii.bytes(SELECT_0 + SET), StandardOpenOption.APPEND);
        written.add("0:SET a 1");
        try (AofWriter writer = Logs.writer(AofFile.open(path), FsyncPolicy.ALWAYS)) {
            Logs.append(writer, 0, "SET b 2");
            written.add("0:SET b 2");
        }
        assertFalse(read().isTorn());
        assertEquals(written, read);
    }

    @Test
    void whatRedisHasAddedAfterAnIncompleteBlockIsNotCutOff() throws IOException {
        byte[] bytes = log(900, FsyncPolicy.ALWAYS).bytes();
        int lastBlock = Ascii.string(bytes).lastIndexOf("*");
        Files.write(path, Arrays.copyOf(bytes, lastBlock));
        Files.write(path, Ascii.bytes((SELECT_0 + SET).repeat(100)), StandardOpenOption.APPEND);
        assertThrows(CorruptAofException.class, this::read);
    }

    @Test
    void theTornEndIsKeptInAnotherFile() throws IOException {
        for (String suffix : List.of("", "-2")) {
            String tail = "*3\r\n$3\r\nSE" + suffix;
            AofEnd end = readText(SET + tail);
            Path aside = end.cut();
            assertEquals(folder.resolve("log.torn-" + SET.length() + suffix), aside);
            assertArrayEquals(Ascii.bytes(tail), Files.readAllBytes(aside));
            assertArrayEquals(Ascii.bytes(SET), Files.readAllBytes(path));
            assertFalse(read().isTorn());
        }
    }

    @Test
    void aSnapshotIsRecognisedByItsFirstBytes() throws IOException {
        assertFalse(AofReader.beginsWithSnapshot(Files.write(path, Ascii.bytes("REDI"))));
        assertFalse(AofReader.beginsWithSnapshot(Files.write(path, Ascii.bytes(SET))));
        assertTrue(AofReader.beginsWithSnapshot(Files.write(path, Ascii.bytes("REDIS0011"))));
    }

    @Test
    void aBaseFileOfValkeyIsASnapshot() throws IOException {
        assertTrue(AofReader.beginsWithSnapshot(Files.writeString(folder.resolve("base"), "VALKEY080")));
    }
}
