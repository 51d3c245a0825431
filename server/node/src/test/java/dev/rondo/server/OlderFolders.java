package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.ClusterVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The data folders that an older release has left after a kill. See {@code older-folders/write.sh}. */
public final class OlderFolders {
    private OlderFolders() {}

    /** Creates the folders node0, node1 and so on. */
    public static void unpack(String mode, Path folder) throws IOException {
        unpack(ClusterVersion.OLDEST, mode, folder);
    }

    static void unpack(ClusterVersion version, String mode, Path folder) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(
                OlderFolders.class.getResourceAsStream("/older-folders/version-" + version + "/" + mode + ".zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(folder.resolve(entry.getName()));
                } else {
                    Files.copy(zip, folder.resolve(entry.getName()));
                }
            }
        }
    }

    /** Checks that a server or cluster has all data of the folders. */
    public static void assertData(Function<String[], Object> server) {
        Function<String, Object> ask = command -> server.apply(command.split(" "));
        for (String prefix : List.of(" {a}snapshot:", " {a}log:")) {
            assertEquals("value", ask.apply("GET" + prefix + "string"));
            assertEquals(9999999999999L, ask.apply("PEXPIRETIME" + prefix + "string"));
            assertEquals(List.of("one", "two"), ask.apply("LRANGE" + prefix + "list 0 -1"));
            assertEquals("value", ask.apply("HGET" + prefix + "hash field"));
            assertEquals(List.of("member"), ask.apply("SMEMBERS" + prefix + "set"));
            assertEquals("1.5", ask.apply("ZSCORE" + prefix + "zset member"));
            assertEquals(
                    List.of(List.of("1-1", List.of("field", "value"))), ask.apply("XRANGE" + prefix + "stream - +"));
        }
        for (int i = 1; i <= 100; i++) {
            assertEquals(Integer.toString(i), ask.apply("GET key:" + i));
        }
        assertEquals(42L, ask.apply("FCALL answer 1 key:1"));
    }
}
