package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node 0 of three is away for a while, and keys change meanwhile. */
@Tag("slow")
class RestartTest {
    private static final int KEYS = 300;
    private static final int CHANGED = 12;
    private static final String VALUE = "x".repeat(4000);

    @TempDir
    Path folder;

    @Test
    void aCrashedNodeFetchesOnlyWhatItsSnapshotLacks() {
        try (RestartingNodes nodes = filled("appendonly yes")) {
            List<List<Integer>> owners = owners(nodes);
            int port = nodes.node(0).port();
            IntStream.range(0, KEYS)
                    .mapToObj(i -> "key" + i)
                    .filter(key -> owners.get(KeySlot.of(Ascii.bytes(key))).contains(port))
                    .forEach(key -> nodes.awaitKey(0, key));
            nodes.ask(0, "BGREWRITEAOF");
            eventually(() -> stat(nodes, 0, "aof_base_size") > KEYS * VALUE.length() / 4);
            long sent = sentByTheOthers(nodes);

            nodes.node(0).crash(60_000);
            change(nodes);
            assertEquals(sent, sentByTheOthers(nodes), "bytes copied while the node is away");

            returnAndCheck(nodes, owners);
            long fetched = sentByTheOthers(nodes) - sent;
            assertTrue(fetched < KEYS * VALUE.length() / 20, fetched + " bytes");
        }
    }

    @Test
    void withoutReplicasANodeHandsOverItsDataAndFetchesOnlyTheChangesBack() {
        try (RestartingNodes nodes = filled("appendonly yes", "replicas 0")) {
            List<List<Integer>> owners = owners(nodes);

            nodes.node(0).close();
            change(nodes);
            long sent = sentByTheOthers(nodes);

            returnAndCheck(nodes, owners);
            long fetched = sentByTheOthers(nodes) - sent;
            assertTrue(fetched < KEYS * VALUE.length() / 20, fetched + " bytes");
        }
    }

    @Test
    void inModeReplicaWritesGoOnWithOtherReplicasAndANodeWithoutDataIsRefilled() {
        try (RestartingNodes nodes = filled("commit-mode replica", "commit-timeout 30000")) {
            List<List<Integer>> owners = owners(nodes);

            nodes.node(0).close();
            change(nodes);

            returnAndCheck(nodes, owners);
        }
    }

    private RestartingNodes filled(String... directives) {
        RestartingNodes nodes = new RestartingNodes(
                folder,
                Stream.concat(Stream.of("rdbcompression no"), Stream.of(directives))
                        .toArray(String[]::new));
        nodes.start(0, 1, 2);
        nodes.awaitWhole(0, 1, 2);
        IntStream.range(0, KEYS).forEach(i -> assertEquals("OK", nodes.route(1, "SET", "key" + i, VALUE)));
        return nodes;
    }

    private static void change(RestartingNodes nodes) {
        nodes.awaitWhole(1, 2);
        for (int i = 0; i < CHANGED; i++) {
            assertEquals(1L, nodes.route(1, "DEL", "key" + i));
            assertEquals("OK", nodes.route(1, "SET", "key" + (CHANGED + i), "changed"));
        }
    }

    /** Waits until each slot has its former owners, and reads each key from all of them. */
    private static void returnAndCheck(RestartingNodes nodes, List<List<Integer>> owners) {
        nodes.start(0);
        eventually(() -> owners(nodes).equals(owners));
        nodes.awaitWhole(0, 1, 2);
        for (int number = 0; number < 3; number++) {
            int port = nodes.node(number).port();
            try (WireClient client = WireClient.to(port)) {
                client.call("READONLY");
                for (int i = 0; i < KEYS; i++) {
                    if (owners.get(KeySlot.of(Ascii.bytes("key" + i))).contains(port)) {
                        assertEquals(
                                i < CHANGED ? null : i < 2 * CHANGED ? "changed" : VALUE,
                                client.call("GET", "key" + i),
                                "key" + i);
                    }
                }
            }
        }
    }

    /** The ports of each slot's owners. */
    private static List<List<Integer>> owners(RestartingNodes nodes) {
        SlotTable table = nodes.node(1).table();
        return IntStream.range(0, KeySlot.SLOTS)
                .mapToObj(slot -> table.owners(slot).stream().map(Member::port).toList())
                .toList();
    }

    private static long sentByTheOthers(RestartingNodes nodes) {
        return stat(nodes, 1, "sync_sent_bytes") + stat(nodes, 2, "sync_sent_bytes");
    }

    private static long stat(RestartingNodes nodes, int number, String name) {
        return Long.parseLong(
                String.valueOf(nodes.ask(number, "INFO")).replaceAll("(?s).*" + name + ":(\\d+).*", "$1"));
    }
}
