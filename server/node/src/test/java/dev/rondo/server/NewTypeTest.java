package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.expectError;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.toy.TapeType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The type in the folder {@code toy} uses only the seam, and a node treats it like any other. */
class NewTypeTest {
    private static final TestHooks WITH_TAPES = TestHooks.NONE.withType(TapeType.TAPE);

    /** Enough numbers for a snapshot to freeze the value. */
    private static final int LARGE = 40_000;

    @TempDir
    Path folder;

    private final Map<String, Long> sums = new HashMap<>();

    /** Appends to one large and some small tapes. One stays empty. */
    private void write(WireClient client) {
        for (int i = 0; i < 20; i++) {
            String key = "tape" + i;
            long count = i == 1 ? LARGE : i;
            Stream<String> numbers = LongStream.rangeClosed(1, count).mapToObj(Long::toString);
            assertEquals(
                    "OK",
                    client.call(
                            Stream.concat(Stream.of("TAPE.ADD", key), numbers).toArray(String[]::new)));
            sums.merge(key, count * (count + 1) / 2, Long::sum);
        }
    }

    private void check(WireClient client) {
        sums.forEach((key, sum) -> {
            assertEquals("tape", client.call("TYPE", key), key);
            assertEquals(sum, client.call("TAPE.SUM", key), key);
        });
    }

    private PlainNode plainNode(String appendOnly) {
        return PlainNode.with(
                WITH_TAPES, "dir", folder.toString(), "appendonly", appendOnly, "enable-debug-command", "yes");
    }

    @Test
    void commandsOnAnyKeyKnowTheType() {
        try (PlainNode node = plainNode("no");
                WireClient client = node.connect()) {
            client.call("TAPE.ADD", "a", "1", "2");
            client.call("SET", "string", "1");
            assertEquals(List.of("0", List.of("a")), client.call("SCAN", "0", "TYPE", "tape", "COUNT", "20000"));
            assertEquals("raw", client.call("OBJECT", "ENCODING", "a"));
            assertTrue((Long) client.call("MEMORY", "USAGE", "a") > 120);
            assertTrue(client.call("COMMAND", "DOCS", "tape.sum").toString().contains("Returns the sum"));
            expectError("WRONGTYPE", client.call("GET", "a"));
            expectError("WRONGTYPE", client.call("SORT", "a"));
            expectError("WRONGTYPE", client.call("TAPE.SUM", "string"));

            Object digest = client.call("DEBUG", "DIGEST-VALUE", "a");
            assertEquals("OK", client.call("RESTORE", "restored", "0", (String) client.call("DUMP", "a")));
            assertEquals(1L, client.call("COPY", "a", "copied"));
            client.call("TAPE.ADD", "a", "3");
            assertEquals("OK", client.call("DEBUG", "RELOAD"));
            assertEquals(digest, client.call("DEBUG", "DIGEST-VALUE", "restored"));
            assertEquals(digest, client.call("DEBUG", "DIGEST-VALUE", "copied"));
            assertNotEquals(digest, client.call("DEBUG", "DIGEST-VALUE", "a"));
        }
    }

    @Test
    void aSnapshotKeepsTheValuesAndAlsoOneOfSizeZero() {
        try (PlainNode node = plainNode("no");
                WireClient client = node.connect()) {
            write(client);
            assertEquals("OK", client.call("SAVE"));
        }
        try (PlainNode node = plainNode("no");
                WireClient client = node.connect()) {
            check(client);
        }
    }

    @Test
    void anEmptyCollectionOfAnOldFileIsSkippedWithAWarning() throws IOException {
        // version 4, which has no checksum; a set with the key "s" and no members; the end
        Files.writeString(folder.resolve("dump.rdb"), "REDIS0004" + "\2\1s\0" + "\377", ISO_8859_1);
        try (CapturedLog log = new CapturedLog();
                PlainNode node = plainNode("no");
                WireClient client = node.connect()) {
            assertEquals(0L, client.call("DBSIZE"));
            assertTrue(log.lines().contains("Keys of an RDB file that were skipped because they are empty: 1"));
        }
    }

    @Test
    void anAofKeepsTheWritesBeforeAndAfterARewrite() {
        try (PlainNode node = plainNode("yes");
                WireClient client = node.connect()) {
            write(client);
            assertEquals("Background append only file rewriting started", client.call("BGREWRITEAOF"));
            await().until(() -> GatewayCluster.figure(node, "aof_rewrite_in_progress") == 0);
            write(client);
        }
        try (PlainNode node = plainNode("yes");
                WireClient client = node.connect()) {
            check(client);
        }
    }

    @Test
    void clientsFindTheModule() {
        try (PlainNode node = plainNode("no");
                WireClient client = node.connect()) {
            List<?> modules = (List<?>) client.call("MODULE", "LIST");
            assertTrue(modules.contains(List.of("name", "tapes", "ver", 1L, "path", "", "args", List.of())));
            assertTrue(((List<?>) client.call("HELLO")).contains(modules));
            assertTrue(client.call("INFO", "modules").toString().contains("module:name=tapes,ver=1,"));
            assertEquals(
                    List.of("tape.add", "tape.sum"), client.call("COMMAND", "LIST", "FILTERBY", "MODULE", "tapes"));
        }
    }
}
