package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The data folders that three killed nodes leave in mode raft. */
public final class SampleFolders {
    private static final String LIBRARY =
            "#!lua name=shop\nredis.register_function('answer', function() return 42 end)";

    private SampleFolders() {}

    /** Creates node0, node1 and node2 with 112 keys. Only the group of the tag {@code {a}} has a checkpoint. */
    public static void write(Path folder) {
        try (RestartingNodes nodes = new RestartingNodes(folder, "commit-mode raft")) {
            nodes.start(0, 1, 2);
            nodes.awaitWhole(0, 1, 2);
            fill(nodes, "{a}snapshot:");
            for (int i = 0; i < 8; i++) { // the logs must exceed 64 MB
                send(nodes, "SET", "{a}causes a checkpoint", "x".repeat(9_000_000));
            }
            for (int node = 0; node < 3; node++) {
                Path checkpoints = folder.resolve("node" + node + "/raft/checkpoints");
                eventually(() -> hasCheckpoint(checkpoints));
            }
            send(nodes, "DEL", "{a}causes a checkpoint");
            fill(nodes, "{a}log:");
            for (int i = 1; i <= 100; i++) {
                send(nodes, "SET", "key:" + i, Integer.toString(i));
            }
            send(nodes, "FUNCTION", "LOAD", LIBRARY);
            for (int node = 0; node < 3; node++) {
                nodes.awaitKey(node, "{a}log:stream");
                for (int i = 1; i <= 100; i++) {
                    nodes.awaitKey(node, "key:" + i);
                }
            }
            // A node can apply a write before its disk has it. All groups share one WAL, so the last write shows the
            // rest.
            send(nodes, "HSET", "{a}log:hash", "marker", "the last write");
            for (int node = 0; node < 3; node++) {
                Path data = folder.resolve("node" + node);
                eventually(() -> contains(data.resolve("raft/log"), "the last write")
                        && contains(data.resolve("cluster-state"), LIBRARY));
            }
        }
    }

    private static boolean hasCheckpoint(Path checkpoints) throws IOException {
        try (Stream<Path> files = Files.list(checkpoints)) {
            return files.anyMatch(file -> file.toString().endsWith(".rdb"));
        }
    }

    private static boolean contains(Path fileOrFolder, String text) throws IOException {
        try (Stream<Path> files = Files.walk(fileOrFolder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, ISO_8859_1).contains(text)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static void fill(RestartingNodes nodes, String prefix) {
        send(nodes, "SET", prefix + "string", "value", "PXAT", "9999999999999");
        send(nodes, "RPUSH", prefix + "list", "one", "two");
        send(nodes, "HSET", prefix + "hash", "field", "value");
        send(nodes, "SADD", prefix + "set", "member");
        send(nodes, "ZADD", prefix + "zset", "1.5", "member");
        send(nodes, "XADD", prefix + "stream", "1-1", "field", "value");
    }

    private static void send(RestartingNodes nodes, String... command) {
        Object reply = nodes.route(0, command);
        assertFalse(reply instanceof WireClient.Err, reply::toString);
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

    /** The size and the time of the last change of each file and folder. */
    public static Map<Path, String> contentOf(Path folder) throws IOException {
        Map<Path, String> content = new HashMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                content.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
        }
        return content;
    }
}
