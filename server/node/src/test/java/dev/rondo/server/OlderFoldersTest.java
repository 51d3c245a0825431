package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.server.bootstrap.process.NodeIdFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** This release continues the folders of older ones, and keeps their version until the upgrade is finished. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OlderFoldersTest {
    @TempDir
    Path folder;

    @Test
    void aPlainServerHasItsData() throws Exception {
        OlderFolders.unpack("plain", folder);
        try (RondoServer node = PlainNode.on(folder.resolve("node0"), "appendonly", "yes");
                WireClient client = WireClient.to(node.port())) {
            OlderFolders.assertData(client::call);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "replica", "raft"})
    void aClusterHasItsDataAndKeepsItsVersionUntilTheUpgradeIsFinished(String mode) throws Exception {
        upgrade(ClusterVersion.V1, mode);
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    void aClusterOfTheSecondVersionIsUpgradedToo(String mode) throws Exception {
        upgrade(ClusterVersion.V2, mode);
    }

    private void upgrade(ClusterVersion from, String mode) throws Exception {
        OlderFolders.unpack(from, mode, folder);
        String aof = "appendonly " + (mode.equals("raft") ? "no" : "yes");
        try (RestartingNodes nodes =
                new RestartingNodes(folder, "commit-mode " + mode, aof, "enable-admin-command yes")) {
            nodes.start(0, 1);
            eventually(
                    () -> nodes.ask(0, "RONDO", "UPGRADE", "STATUS").toString().contains("is away"));
            Object refusal = nodes.ask(0, "RONDO", "UPGRADE", "FINISH");
            assertTrue(refusal.toString().contains("ERR The upgrade can't be finished"), refusal::toString);

            nodes.start(2);
            nodes.awaitWhole(0, 1, 2);
            OlderFolders.assertData(command -> nodes.route(0, command));
            assertEquals(Set.of(from), versionsOnDisk());
            for (String command : List.of("SELECT 1", "MOVE key:1 1", "COPY key:1 key:1 DB 1")) {
                assertTrue(nodes.route(0, command.split(" ")).toString().contains("only database 0 until"), command);
            }
            assertNewTypesAreRefused(nodes);
            for (String command : List.of(
                    "CONFIG SET notify-keyspace-events AS",
                    "ZUNIONSTORE z 1 z AGGREGATE COUNT",
                    "BITOP ONE ONE ONE",
                    "GEOSEARCHSTORE g g BYPOLYGON 3 0 0 1 0 0 1")) {
                assertTrue(nodes.route(0, command.split(" ")).toString().contains("upgrade finish"), command);
            }
            for (String rule : List.of("db=0", "+@json", "-clusterscan")) {
                assertTrue(
                        nodes.ask(0, "ACL", "SETUSER", "new", rule).toString().contains("upgrade finish"), rule);
            }
            String[] newPolicy = {"CONFIG", "SET", "maxmemory-policy", "allkeys-s3fifo"};
            assertTrue(nodes.ask(0, newPolicy).toString().contains("until 'rondo admin upgrade finish'"));

            assertEquals("OK", nodes.ask(1, "RONDO", "UPGRADE", "FINISH"));
            eventually(() -> versionsOnDisk().equals(Set.of(ClusterVersion.NEWEST)));
            eventually(() -> nodes.ask(0, "SELECT", "1").equals("OK"));
            assertEquals("OK", nodes.ask(0, newPolicy));
        }
    }

    private static void assertNewTypesAreRefused(RestartingNodes nodes) {
        try (PlainNode other = new PlainNode()) {
            WireClient client = other.connect();
            for (String key : ModuleSamples.KEYS) {
                client.call(ModuleSamples.creation(key));
                String[] restore = {"RESTORE", key, "0", (String) client.call("DUMP", key)};
                assertTrue(nodes.route(0, restore).toString().contains("upgrade finish"), key);
                assertTrue(
                        nodes.route(0, ModuleSamples.creation(key)).toString().contains("upgrade finish"), key);
            }
            client.call("SADD", "classic", "member");
            assertEquals("OK", nodes.route(0, "RESTORE", "classic", "0", (String) client.call("DUMP", "classic")));
        }
    }

    @Test
    void aNewClusterHasTheNewestVersionAlsoAfterAFailedStartAndKeepsIt() throws Exception {
        NodeIdFile.open(folder);
        for (int start = 0; start < 2; start++) {
            try (RondoServer node = PlainNode.on(folder, PlainNode.clusterOfOne());
                    WireClient client = WireClient.to(node.port())) {
                assertEquals(ClusterVersion.NEWEST, node.table().settings().version());
                assertEquals(ClusterVersion.NEWEST, NodeIdFile.versionOf(folder));
                assertTrue(
                        client.call("INFO", "cluster").toString().contains("cluster_version:" + ClusterVersion.NEWEST));
            }
        }
    }

    private Set<ClusterVersion> versionsOnDisk() throws IOException {
        Set<ClusterVersion> versions = new HashSet<>();
        for (int node = 0; node < 3; node++) {
            versions.add(NodeIdFile.versionOf(folder.resolve("node" + node)));
        }
        return versions;
    }
}
