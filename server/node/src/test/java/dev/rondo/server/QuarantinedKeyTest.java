package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.command.Errors;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.rdb.Crc64;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What clients can do with a key in quarantine. */
class QuarantinedKeyTest {

    private static final WireClient.Err REFUSED = new WireClient.Err(Errors.QUARANTINED);

    @ParameterizedTest
    @CsvSource({"no, \"private\"", "yes, (redacted)"})
    @UnexplainedRepairs.Expected
    void theLogNamesTheKeyUnlessUserDataIsHidden(String hides, String shown, @TempDir Path folder) throws IOException {
        String[] directives = {"dir", folder.toString(), "rdbcompression", "no", "hide-user-data-from-log", hides};
        try (PlainNode node = PlainNode.with(TestHooks.NONE, directives);
                WireClient client = node.connect()) {
            client.call("SADD", "private", "member1", "member2");
            assertEquals("OK", client.call("SAVE"));
        }
        Path file = folder.resolve("dump.rdb");
        byte[] withDuplicate =
                Ascii.bytes(Ascii.string(Files.readAllBytes(file)).replace("member2", "member1"));
        int end = withDuplicate.length - Long.BYTES;
        ByteBuffer.wrap(withDuplicate)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(end, Crc64.update(0, withDuplicate, 0, end));
        Files.write(file, withDuplicate);

        try (CapturedLog log = new CapturedLog();
                PlainNode node = PlainNode.with(TestHooks.NONE, directives);
                WireClient client = node.connect()) {
            assertEquals("quarantined", client.call("TYPE", "private"));
            String lines = String.join("\n", log.lines());
            assertTrue(lines.contains("The key " + shown + " of database 0"), lines);
        }
    }

    @Test
    void aClientCanOnlyDeleteOrOverwriteAQuarantinedKey() {
        String payload = Ascii.string(DumpPayload.of(new QuarantinedValue("a bug", QuarantinedValue.LastState.LOST)));
        try (PlainNode node = PlainNode.with(TestHooks.NONE);
                WireClient client = node.connect()) {
            client.call("RPUSH", "list", "");
            client.call("RESTORE", "q", "0", payload);
            for (String line : ("GET q;MGET a q;EXISTS q;EXPIRE q 1;SET q x NX;SET q x KEEPTTL;SET q x GET;MSETNX q x;"
                            + "RENAME q a;COPY q a;MOVE q 1;BLPOP q 0;LMOVE list q LEFT LEFT;SUNIONSTORE q q;"
                            + "SORT list ALPHA GET q*;JSON.MGET q $;XREAD STREAMS q 0")
                    .split(";", -1)) {
                assertEquals(REFUSED, client.call(line.split(" ")), line);
            }
            assertEquals(REFUSED, client.call("EVAL", "return redis.pcall('GET', KEYS[1])", "1", "q"));
            assertTrue(client.call("INFO").toString().contains("quarantined_keys:1"));
            assertEquals(payload, client.call("DUMP", "q"));

            for (String line :
                    "UNLINK q;SET q x EX 9;MSET a xx b nx q x;SETEX q 9 nx;SORT list ALPHA STORE q;RENAME a q;FLUSHALL"
                            .split(";", -1)) {
                client.call("RESTORE", "q", "0", payload, "REPLACE");
                assertEquals("quarantined", client.call("TYPE", "q"));
                client.call(line.split(" "));
                assertTrue(client.call("INFO").toString().contains("quarantined_keys:0"), line);
            }

            client.call("RESTORE", "q", "0", payload);
            client.call("ACL", "SETUSER", "default", "resetkeys", "~q");
            assertEquals(REFUSED, client.call("DUMP", "q"));
            GatewayCluster.expectError("NOPERM", client.call("RESTORE", "q", "0", payload, "REPLACE"));
        }
    }
}
