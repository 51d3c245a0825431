package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.StartException;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node starts with the directives and files of an existing Redis or Valkey. */
@Timeout(120)
@Tag("slow")
class AdoptedServerTest {
    /** Valkey 9.1 has saved it while it owned the key "a", and was importing the slot of the key "b". */
    private static final String SAVED_DURING_IMPORT =
            "56414c4b4559303830fa0a76616c6b65792d76657205392e312e30fa0a72656469732d62697473c040fa056374696d65"
                    + "c2d322396bfa08757365642d6d656dc2f0942d00fa08616f662d62617365c000f3283239386232363135663738396662"
                    + "3533363765303839646263353835643738623738613135313961020a144bb84fa0fe00fb0200fa09736c6f742d696e66"
                    + "6f0b31353439352c312c302c30000161036f776efa09736c6f742d696e666f0a333330302c312c302c30000162066d6f"
                    + "76696e67ff6a5554360cd55029";

    @TempDir
    private Path folder;

    private static void assertHas(String part, @Nullable Object reply) {
        assertTrue(String.valueOf(reply).contains(part), String.valueOf(reply));
    }

    private String refusal(String... directives) {
        return String.valueOf(assertThrows(StartException.class, () -> PlainNode.on(folder, directives))
                .getMessage());
    }

    /** Sends inline commands to a Unix socket, and returns all replies. */
    static String ask(Path socket, String commands) throws IOException {
        try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            Channels.newOutputStream(client).write(Ascii.bytes(commands));
            client.shutdownOutput();
            return Ascii.string(Channels.newInputStream(client).readAllBytes());
        }
    }

    @Test
    void aUnixSocketServesLocalClientsAndReplacesOnlyADeadSocket() throws Exception {
        Path socket = Files.createFile(folder.resolve("s"));
        assertHas("is no socket", refusal("unixsocket", "s"));
        Files.delete(socket);
        try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            other.bind(UnixDomainSocketAddress.of(socket));
            assertHas("another server listens", refusal("unixsocket", "s"));
        }
        try (RondoServer server = PlainNode.on(folder, "port", "0", "unixsocket", "s", "unixsocketperm", "760")) {
            assertEquals(0, server.port());
            assertEquals("rwxrw----", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
            assertHas(" addr=" + socket + ":0 ", ask(socket, "CLIENT LIST FLAGS U\n"));
        }
        assertFalse(Files.exists(socket));
    }

    @Test
    void renamedCommandsHaveOnlyTheirNewNamesForClientsAndScripts() {
        int gateway = PlainNode.freePort();
        try (PlainNode node = new PlainNode(PlainNode.clusterOfOne(
                        "gateway-port",
                        Integer.toString(gateway),
                        "rename-command",
                        "DBSIZE Count",
                        "rename-command",
                        "GET fetch",
                        "rename-command",
                        "FLUSHALL "));
                WireClient atGateway = WireClient.to(gateway)) {
            for (WireClient client : List.of(node.connect(), atGateway)) {
                client.call("SET", "k", "v");
                assertHas("unknown command 'FlushAll'", client.call("FlushAll"));
                assertHas("unknown command ''", client.call(""));
                assertHas("unknown command 'GET'", client.call("GET", "k"));
                assertEquals(1L, client.call("COUNT"));
                assertEquals("v", client.call("EVAL", "return redis.call('fetch', 'k')", "1", "k"));
                assertHas("Unknown Redis command", client.call("EVAL", "return redis.call('get', 'k')", "1", "k"));
            }
        }
    }

    @Test
    void aLogMayHaveBothNamesOfACommand() throws Exception {
        Files.writeString(
                folder.resolve("appendonly.aof"),
                Ascii.string(WireClient.request("INCR", "n")) + Ascii.string(WireClient.request("UP", "n")));
        try (RondoServer server = PlainNode.on(folder, "appendonly", "yes", "rename-command", "INCR up");
                WireClient client = WireClient.to(server.port())) {
            assertEquals(3L, client.call("UP", "n"));
        }
    }

    @Test
    void aClusterNodeAnnouncesTheAddressForClientsAndTakesSavePoints() {
        assertHas("only a single server", refusal("cluster-enabled", "yes", "replicaof", "127.0.0.1 1"));
        try (PlainNode node = new PlainNode(PlainNode.clusterOfOne(
                "cluster-announce-client-ipv4", "127.0.0.9", "save", "900 1", "appendonly", "yes"))) {
            assertHas("127.0.0.9", node.connect().call("CLUSTER", "SLOTS"));
            assertEquals(List.of("save", "900 1"), node.connect().call("CONFIG", "GET", "save"));
        }
    }

    @Test
    void keysOfAnUnfinishedSlotImportCountOnlyIfALogFollows() throws Exception {
        for (boolean isLog : List.of(false, true)) {
            Files.write(
                    folder.resolve(isLog ? "appendonly.aof" : "dump.rdb"),
                    HexFormat.of().parseHex(SAVED_DURING_IMPORT));
            try (RondoServer server = PlainNode.on(folder, "appendonly", isLog ? "yes" : "no");
                    WireClient client = WireClient.to(server.port())) {
                assertEquals("own", client.call("GET", "a"));
                assertEquals(isLog ? "moving" : null, client.call("GET", "b"));
            }
        }
    }
}
