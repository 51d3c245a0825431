package dev.rondo.server.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.PlainNode;
import dev.rondo.server.RondoServer;
import dev.rondo.server.WireClient;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.datatype.QuarantinedValue.LastState;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.resp.Ascii;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class QuarantineActionTest {
    private static final long EXPIRY_MS = 1L << 45;

    @Test
    void listsTheKeysAndReleasesThoseWithALastState(@TempDir Path folder) throws Exception {
        try (RondoServer node = PlainNode.on(folder);
                WireClient client = WireClient.to(node.port())) {
            client.call("SELECT", "3");
            client.call("SET", "healthy", "x");
            assertEquals("OK", client.call("ACL", "SETUSER", "default", "db=3"));
            quarantine(client, "kept\377", new LastState(true, DumpPayload.of(Ascii.bytes("old")), EXPIRY_MS));
            quarantine(client, "new", LastState.MISSING);
            quarantine(client, "large", LastState.LOST);
            quarantine(client, "broken", new LastState(true, Ascii.bytes("no payload"), -1));

            admin(node, "", 0, "\"kept\\xff\" in database 3", "lacks: \"INCR\" \"new\"", "Quarantined keys: 4");
            admin(node, " --release kept*", 0, "Released keys: 1");
            assertEquals("old", client.call("GET", "kept\377"));
            assertEquals(EXPIRY_MS, client.call("PEXPIRETIME", "kept\377"));

            admin(node, " --release *", 1, "Released keys: 1", "was not kept", "not released: ERR DUMP payload");
            assertEquals("none", client.call("TYPE", "new"));
            assertEquals("quarantined", client.call("TYPE", "large"));
        }
    }

    @Test
    @Tag("slow")
    void inAShardedClusterItCoversTheSlotsOfAllNodes() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3, "commit-mode raft", "cluster-databases 2")) {
            quarantineKeys(cluster, 20);
            RondoServer node = cluster.nodes().get(0);
            admin(node, "", 0, "\"key7\" in database 1", "Quarantined keys: 20");
            admin(node, " --release key1*", 0, "Released keys: 11");
            admin(node, "", 0, "Quarantined keys: 9");
        }
    }

    @Test
    @Tag("slow")
    void itMissesNoKeyWhoseSlotMovesMeanwhile() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1, "cluster-databases 2")) {
            quarantineKeys(cluster, 50);
            RondoServer node = cluster.nodes().get(0);
            ByteArrayOutputStream growsCluster = new ByteArrayOutputStream() {
                @Override
                public synchronized void write(byte[] bytes, int offset, int length) {
                    if (size() == 0) {
                        assertDoesNotThrow(cluster::add);
                    }
                    super.write(bytes, offset, length);
                }
            };

            admin(node, growsCluster, " --release *", 0, "Released keys: 50");

            admin(node, "", 0, "Quarantined keys: 0");
        }
    }

    private static void quarantineKeys(LocalCluster cluster, int count) {
        for (int i = 0; i < count; i++) {
            try (WireClient client = WireClient.to(cluster.primaryOf("key" + i).port())) {
                client.call("SELECT", Integer.toString(i % 2));
                quarantine(client, "key" + i, LastState.MISSING);
            }
        }
    }

    private static void quarantine(WireClient client, String key, LastState last) {
        byte[][] effect = {Ascii.bytes("INCR"), Ascii.bytes(key)};
        Object value = new QuarantinedValue("a bug", last).skipping(effect, QuarantinedValue.MAX_SKIPPED_BYTES);
        assertEquals("OK", client.call("RESTORE", key, "0", Ascii.string(DumpPayload.of(value))));
    }

    private static void admin(RondoServer node, String options, int exitCode, String... expected) throws Exception {
        admin(node, new ByteArrayOutputStream(), options, exitCode, expected);
    }

    private static void admin(
            RondoServer node, ByteArrayOutputStream bytes, String options, int exitCode, String... expected)
            throws Exception {
        String line = "--node 127.0.0.1:" + node.port() + " quarantine" + options;
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        int actual = Admin.run(new CommandLine(Admin.spec()).parseArgs(line.split(" ")), out, out);
        String output = bytes.toString(UTF_8);
        assertEquals(exitCode, actual, output);
        assertTrue(Stream.of(expected).allMatch(output::contains), output);
    }
}
