package dev.rondo.server.backup.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.jvm.Sha256;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class S3StoreTest {
    /** An RDB file with the key "key" and no checksum. */
    private static final byte[] RDB = Ascii.bytes("REDIS0009\0\3key\5value\u00ff" + "\0".repeat(Long.BYTES));

    @AutoClose
    private final MockAws aws = new MockAws();

    @TempDir
    Path folder;

    S3StoreTest() throws IOException {}

    private BackupStore open() throws IOException {
        return BackupStore.open("s3://backups/shop", folder);
    }

    private static byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        new Random(count).nextBytes(bytes);
        return bytes;
    }

    private static IOException assertFails(String words, Executable action) {
        IOException failure = assertThrows(IOException.class, action);
        assertTrue(String.valueOf(failure.getMessage()).contains(words), failure::toString);
        return failure;
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 2 * S3Upload.MIN_PART_BYTES, 2 * S3Upload.MIN_PART_BYTES + 300_000})
    void partsHaveOneSizeAndAChecksum(int size) throws IOException {
        byte[] bytes = randomBytes(size);
        Random lengths = new Random(1);
        try (BackupStore store = open();
                BackupStore.Upload upload = store.create("b/file", 0)) {
            for (int from = 0; from < size; ) {
                int length = Math.min(size - from, lengths.nextInt(300_000));
                upload.write(bytes, from, length);
                from += length;
            }
            upload.commit();
            assertEquals(List.of("b/"), store.list(""));
        }
        assertArrayEquals(bytes, aws.objects.get("shop/b/file"));
    }

    @Test
    void thePartsOfALargeFileStayWithinTheirLimits() {
        for (long size : List.of(0L, 50L << 30, 1L << 40)) {
            long partBytes = S3Upload.partBytes(size);
            assertTrue(partBytes >= 5 << 20 && partBytes <= 5L << 30, size + " bytes");
            assertTrue(Math.ceilDiv(3 * size, partBytes) <= 10_000, size + " bytes");
        }
    }

    @Test
    void anUploadThatIsGivenUpLeavesNothing() throws IOException {
        try (BackupStore store = open()) {
            store.create("file", 0).close();
        }
        assertEquals(Map.of(), aws.objects);
        assertEquals(Map.of(), aws.uploads);
    }

    @Test
    void aBrokenDownloadGoesOnWhereItBroke() throws IOException {
        byte[] bytes = randomBytes(7500);
        aws.objects.put("shop/file", bytes);
        aws.bytesUntilBreak = 1000;
        try (BackupStore store = open();
                InputStream in = store.read("file")) {
            assertArrayEquals(bytes, in.readAllBytes());
        }
        assertEquals(List.of(0, 1000, 2000, 3000, 4000, 5000, 6000, 7000), aws.downloads);
    }

    @Test
    void aDownloadIsNeverPiecedTogetherFromWrongBytes() throws IOException {
        aws.objects.put("shop/file", randomBytes(2000));
        aws.bytesUntilBreak = 1000;
        try (BackupStore store = open();
                InputStream withoutRanges = store.read("file");
                InputStream replaced = store.read("file")) {
            aws.ignoresRanges = true;
            assertFails("the server can't resume it", withoutRanges::readAllBytes);
            aws.ignoresRanges = false;
            aws.objects.put("shop/file", new byte[2000]);
            assertFails("A precondition did not hold", replaced::readAllBytes);
        }
    }

    @Test
    void aDownloadThatStaysBrokenIsNotADamagedBackup() throws IOException {
        BackupManifest.Part part = new BackupManifest.Part(
                "part-1.rdb", RDB.length, 1, HexFormat.of().formatHex(Sha256.of(RDB)), SlotRanges.all());
        BackupManifest manifest = new BackupManifest(Instant.EPOCH, List.of(part), List.of());
        aws.objects.put("shop/b/manifest", manifest.encode());
        aws.objects.put("shop/b/part-1.rdb", RDB);
        try (BackupStore store = open()) {
            StoredBackup backup = StoredBackup.open(store, "b/");
            Executable verify = () -> backup.verify(BuiltIns.TYPES, Progress.NONE);
            aws.bytesUntilBreak = 7;
            backup.verify(BuiltIns.TYPES, Progress.NONE);

            aws.breaksAtOffset = 16;
            for (Executable read : List.<Executable>of(verify, () -> StoredBackup.open(store, "b/"))) {
                IOException failure = assertFails("broke off after 16 of", read);
                assertFalse(failure.toString().contains("damaged"), failure::toString);
            }

            aws.breaksAtOffset = Integer.MAX_VALUE;
            aws.objects.put("shop/b/part-1.rdb", Arrays.copyOf(RDB, 16));
            assertFails("part-1.rdb is damaged", verify);
        }
    }

    @Test
    void aServerThatIsAwayIsToldFromOneThatRefuses() throws IOException {
        try (BackupStore wrong = BackupStore.open("s3://other", folder);
                BackupStore store = open()) {
            assertFalse(assertFails("bucket does not exist", () -> wrong.list("")) instanceof StoreAwayException);
            aws.isOverloaded = true;
            assertInstanceOf(StoreAwayException.class, assertFails("request rate", () -> store.list("")));
            aws.goAway();
            assertThrows(StoreAwayException.class, () -> store.list(""));
        }
    }

    private void useWebIdentity(String token) throws IOException {
        aws.set("aws.accessKeyId", "");
        aws.set("aws.roleArn", MockAws.ROLE);
        aws.set(
                "aws.webIdentityTokenFile",
                Files.writeString(folder.resolve("token"), token).toString());
        aws.validToken = token;
    }

    @Test
    void aWebIdentityIsRenewedWithTheNewTokenBeforeItExpires() throws IOException {
        useWebIdentity("first");
        aws.sessionTime = Duration.ofSeconds(50);
        try (BackupStore store = open()) {
            store.list("");
            useWebIdentity("second");
            aws.sessionTime = Duration.ofHours(1);
            store.list("");
            store.list("");
        }
        assertEquals(List.of("session-1", "session-2", "session-2"), aws.keysUsed);
    }

    @Test
    void aRefusedTokenIsNamedAndNoOtherIdentityIsTried() throws IOException {
        useWebIdentity("old");
        aws.validToken = "new";
        try (BackupStore store = open()) {
            assertFails("Token expired", () -> store.list(""));
        }
        assertEquals(List.of(), aws.keysUsed);
        aws.set("aws.region", "");
        assertFails("set AWS_REGION", this::open);
    }
}
