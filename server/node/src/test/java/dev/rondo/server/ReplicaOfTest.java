package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.StartException;
import dev.rondo.server.net.FreePorts;
import dev.rondo.server.net.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** REPLICAOF and PSYNC in the cases that a real redis-server can't be made to show. */
@Tag("slow")
class ReplicaOfTest {
    private final ScriptedSource source = new ScriptedSource();
    private final PlainNode node = new PlainNode();
    private final WireClient client = node.connect();

    @TempDir
    private Path folder;

    ReplicaOfTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        node.close();
        source.close();
    }

    private static void await(WireClient asked, String command, String part) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(() -> assertHas(part, asked.call(command.split(" "))));
    }

    private static void assertHas(String part, @Nullable Object reply) {
        assertTrue(String.valueOf(reply).contains(part), String.valueOf(reply));
    }

    private void follow(WireClient asked) throws IOException {
        assertEquals("OK", asked.call("REPLICAOF", "127.0.0.1", source.port()));
        source.fullSync();
        await(asked, "ROLE", "connected");
    }

    @Test
    void clientsOnlyReadUntilReplicaOfNoOne() throws IOException {
        WireClient blocked = node.connect();
        blocked.send("BLPOP", "list", "0");
        await(client, "INFO clients", "blocked_clients:1");
        WireClient queued = node.connect();
        queued.call("MULTI");
        queued.call("SET", "k", "v");
        follow(client);

        assertHas("UNBLOCKED", blocked.read());
        assertHas("READONLY", queued.call("EXEC"));
        assertHas("READONLY", client.call("SET", "k", "v"));
        assertHas("READONLY", client.call("EVAL", "redis.call('SET', 'k', 'v')", "0"));
        assertHas("Already connected", client.call("REPLICAOF", "127.0.0.1", source.port()));
        assertEquals("OK", client.call("REPLICAOF", "NO", "ONE"));
        assertEquals("OK", client.call("SET", "k", "v"));
    }

    @Test
    void anExpiredKeyIsHiddenUntilTheSourceRenewsIt() throws IOException {
        follow(client);
        source.send("SET k 41 PXAT 1");
        await(client, "DBSIZE", "1");
        assertNull(client.call("GET", "k"));
        source.send("INCR k", "PERSIST k");
        await(client, "GET k", "42");
    }

    @Test
    void aSortWithWeightsThatOnlyTheSourceAcceptsIsFollowed() throws IOException {
        follow(client);
        source.send("RPUSH list 1\0z 0", "SORT list STORE sorted");
        await(client, "LRANGE sorted 0 -1", "[0, 1\0z]");
    }

    @Test
    void aTornTransactionRunsOnceInItsDatabase() throws IOException {
        follow(client);
        client.call("SELECT", "3");
        source.send("SELECT 3", "APPEND k a", "MULTI", "APPEND k b");
        await(client, "GET k", "a");
        source.partialResync();
        assertEquals("a", client.call("GET", "k"));
        source.send("APPEND k c", "EXEC");
        await(client, "GET k", "abc");
    }

    @Test
    void whatCannotBeAppliedHaltsUntilTheNextReplicaOf() throws IOException {
        for (String command : List.of("TS.ADD k 1 1", "EVAL return 0", "SHUTDOWN", "SET k")) {
            follow(client);
            source.send("MULTI", "SET half 1", command, "EXEC");
            await(client, "INFO replication", "which can't be followed\r\nmaster_link_halted:1");
            assertEquals(0L, client.call("DBSIZE"));
        }
        follow(client);
        source.send("RENAME no such");
        await(client, "INFO replication", "RENAME, which fails here: ERR no such key");
        follow(client);
        source.write("*1\r\n$99999999999\r\n");
        await(client, "INFO replication", "transaction of more than");
    }

    @Test
    void aDamagedSnapshotLeavesTheOldKeys() throws IOException {
        client.call("SET", "old", "key");
        client.call("REPLICAOF", "127.0.0.1", source.port());
        source.fullSync("REDIS0009\0\1k");
        await(client, "INFO replication", "master_link_halted:1");
        assertEquals("key", client.call("GET", "old"));
    }

    @Test
    void aLibraryThatCantBeLoadedLeavesTheOldKeys() throws IOException {
        client.call("SET", "old", "key");
        client.call("REPLICAOF", "127.0.0.1", source.port());
        source.fullSync("REDIS0010\365\3bad\377" + "\0".repeat(Long.BYTES));
        await(client, "INFO replication", "a function library of the source can't be loaded");
        assertEquals("key", client.call("GET", "old"));
    }

    @Test
    void aServerThatFollowsItselfKeepsItsKeys() {
        client.call("SET", "old", "key");
        client.call("REPLICAOF", "127.0.0.1", "" + node.port());
        await(client, "INFO replication", "NOMASTERLINK");
        assertEquals("key", client.call("GET", "old"));
    }

    @Test
    void theLinkLogsInOverTlsAndCarriesMessages() {
        TestAuthority authority = new TestAuthority(folder).sign("node");
        String port = "" + PlainNode.freePort();
        String ca = authority.file("ca.crt").toString();
        String certificate = authority.file("node.crt").toString();
        String key = authority.file("node.key").toString();
        try (PlainNode primary = new PlainNode(
                        "tls-port", port, "tls-ca-cert-file", ca, "tls-cert-file", certificate, "tls-key-file", key);
                PlainNode replica = new PlainNode(
                        "tls-replication",
                        "yes",
                        "tls-ca-cert-file",
                        ca,
                        "tls-cert-file",
                        certificate,
                        "tls-key-file",
                        key)) {
            WireClient writer = primary.connect();
            writer.call("ACL", "SETUSER", "copy", "on", ">secret", "+psync", "+replconf", "~*");
            WireClient reader = replica.connect();
            reader.call("CONFIG", "SET", "masteruser", "copy", "masterauth", "wrong");
            reader.call("REPLICAOF", "127.0.0.1", port);
            await(reader, "INFO replication", "WRONGPASS");
            reader.call("CONFIG", "SET", "masterauth", "secret");
            await(reader, "ROLE", "connected");
            reader.call("SUBSCRIBE", "news");
            writer.call("PUBLISH", "news", "hello");
            assertEquals(List.of("message", "news", "hello"), reader.read());
        }
    }

    @Test
    void aReplicaThatNeverFinishesItsFullSyncIsDroppedAtTheOutputLimit() {
        client.call("CONFIG", "SET", "client-output-buffer-limit", "replica 100kb 0 0");
        WireClient replica = node.connect();
        replica.call("REPLCONF", "capa", "eof");
        assertHas("FULLRESYNC", replica.call("PSYNC", "?", "-1"));
        client.call("SET", "large", "x".repeat(200_000));
        await(client, "INFO stats", "client_output_buffer_limit_disconnections:1");
        assertHas("connected_slaves:0", client.call("INFO", "replication"));
    }

    @Test
    void aRestartedGroupGoesOnWhereItsKeysEnd() throws IOException, StartException {
        int port = PlainNode.freePort();
        String[] group = {"port", "" + port, "join", "127.0.0.1:" + (port + FreePorts.BUS_OFFSET)};
        try (RondoServer server = PlainNode.on(folder, group);
                WireClient asked = WireClient.to(server.port())) {
            await(asked, "SET k v", "OK");
            follow(asked);
            source.send("RPUSH k a", "RPUSH k b");
            await(asked, "LLEN k", "2");
        }
        try (RondoServer server = PlainNode.on(folder, group)) {
            source.partialResync();
            source.send("RPUSH k c");
            try (WireClient asked = WireClient.to(server.port())) {
                await(asked, "LRANGE k 0 -1", "[a, b, c]");
            }
        }
    }

    @Test
    void theDirectiveAppliesFromTheStartAndFollowsTheCommand() throws IOException {
        Path file = Files.writeString(folder.resolve("redis.conf"), "slaveof 127.0.0.1 " + source.port());
        try (PlainNode replica = PlainNode.withFile(file)) {
            WireClient asked = replica.connect();
            assertHas("READONLY", asked.call("SET", "k", "own"));
            source.fullSync();
            source.send("SET k v");
            await(asked, "GET k", "v");
            assertEquals("OK", asked.call("CONFIG", "REWRITE"));
            assertHas("replicaof 127.0.0.1 " + source.port(), Files.readString(file));
            asked.call("REPLICAOF", "NO", "ONE");
            assertEquals("OK", asked.call("CONFIG", "REWRITE"));
            assertFalse(Files.readString(file).contains("replicaof"));
        }
    }
}
