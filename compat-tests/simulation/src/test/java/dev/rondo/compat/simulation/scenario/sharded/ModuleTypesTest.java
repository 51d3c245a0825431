package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.expect;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.run;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.fileOf;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.restart;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.cluster.Simulation;
import dev.rondo.compat.simulation.network.SimulatedSockets;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.backup.Backup;
import dev.rondo.server.backup.ClusterLinks;
import dev.rondo.server.backup.RespLink;
import dev.rondo.server.backup.SnapshotLink;
import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.Progress;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.net.RespClient;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The types of the modules use only the seam for types, and work everywhere. */
class ModuleTypesTest {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final ModuleSamples samples = new ModuleSamples();

    @Test
    void aSnapshotKeepsTheValues() {
        Cluster cluster = scenario.single();
        Machine node = cluster.node(0);
        samples.write(cluster.connect(node));
        assertEquals(OK, cluster.ask(node, "SAVE"));

        restart(cluster, node);

        samples.check(cluster.connect(node));
    }

    @Test
    void anAofKeepsTheWritesBeforeAndAfterARewrite() {
        Cluster cluster = scenario.single("appendonly yes");
        Machine node = cluster.node(0);
        samples.write(cluster.connect(node));
        rewriteAof(cluster, node);
        samples.write(cluster.connect(node));

        cluster.stop(node);
        restart(cluster, node);

        samples.check(cluster.connect(node));
    }

    private static void rewriteAof(Cluster cluster, Machine node) {
        long before = cluster.figure(node, "aof_base_size");
        assertFalse(cluster.ask(node, "BGREWRITEAOF").isError());
        cluster.eventually(() -> cluster.figure(node, "aof_base_size") > before);
    }

    @Test
    void valuesCountForMaxmemoryAndAreEvicted() {
        Cluster cluster = scenario.single();
        Machine node = cluster.node(0);
        RespConnection client = cluster.connect(node);
        for (String key : ModuleSamples.KEYS) {
            expect("OK", client, "CONFIG SET maxmemory 0 maxmemory-policy noeviction");
            long before = cluster.figure(node, "used_memory_dataset");
            client.command(ModuleSamples.creation(key));
            long encodedBytes = client.command("DUMP", key).asText().length();
            assertTrue(cluster.figure(node, "used_memory_dataset") > before + encodedBytes, key);

            expect("OK", client, "CONFIG SET maxmemory 1");
            assertError("OOM", client.command(ModuleSamples.creation(key)));
            run(client, "CONFIG SET maxmemory-policy allkeys-lru; SET another key");
            cluster.eventually(ofSeconds(1), () -> client.command("EXISTS", key).equals(integer(0)));
        }
    }

    @ParameterizedTest
    @CsvSource({"ASYNC, yes", "REPLICA, yes", "RAFT, no"})
    @Tag("slow")
    void aClusterMovesSavesAndReplicatesTheValuesBehindItsGateway(Mode mode, String appendOnly) throws Exception {
        Cluster cluster = scenario.withShortLogs()
                .sharded(
                        mode,
                        2,
                        "replicas 2",
                        "appendonly " + appendOnly,
                        "appendfsync always",
                        "rebalance-slots 16384");
        Machine first = cluster.node(0);
        samples.write(cluster.connect(first, Port.GATEWAY));
        Set<String> digests = digests(cluster);
        assertEquals(ModuleSamples.KEYS.size(), digests.size());
        if (mode == Mode.RAFT) {
            causeCheckpoint(cluster, first);
        } else {
            cluster.sleep(ofMillis(100));
            rewriteAof(cluster, first);
        }

        Machine third = cluster.join();
        cluster.awaitWhole();
        assertNotEquals(integer(0), cluster.ask(third, "DBSIZE"));
        samples.check(cluster.connect(first, Port.GATEWAY));
        assertTrue(mode == Mode.RAFT
                || cluster.others(third).stream().anyMatch(node -> cluster.figure(node, "sync_large_values") > 0));
        checkBackupOf(cluster, first);

        restart(cluster, cluster.nodes().toArray(Machine[]::new));
        cluster.awaitWhole();
        samples.check(cluster.connect(first, Port.GATEWAY));
        assertEquals(digests, digests(cluster));

        samples.write(cluster.connect(first, Port.GATEWAY));
        cluster.sleep(ofMillis(100)); // in mode async, the replicas still get the last writes
        cluster.node(1).kill();
        ModuleSamples.KEYS.forEach(key -> assertEquals(integer(1), cluster.route("EXISTS", key)));
        samples.check(cluster.connect(first, Port.GATEWAY));
    }

    private static void causeCheckpoint(Cluster cluster, Machine node) {
        cluster.causeCheckpoint("array");
        cluster.eventually(() -> {
            try (Stream<Path> files = Files.list(fileOf(node, "raft/checkpoints"))) {
                return files.anyMatch(file -> file.toString().endsWith(".rdb"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Test
    void aReplicatedServerKeepsTheValuesWhenItsPrimaryDies() throws Exception {
        Cluster cluster = scenario.replicated(Mode.RAFT, 3);
        Machine old = cluster.primary();
        samples.write(cluster.connect(old));

        old.kill();

        assertEquals(integer(1), cluster.route("EXISTS", ModuleSamples.KEYS.get(0)));
        samples.check(cluster.connect(cluster.others().get(0)));
        checkBackupOf(cluster, cluster.others().get(0));
    }

    /** Takes a backup, and restores it into a single server. */
    private void checkBackupOf(Cluster cluster, Machine first) throws Exception {
        Simulation simulation = cluster.simulation();
        Cluster target = scenario.single();
        Machine tool = target.node(0);
        Sockets sockets = new SimulatedSockets(
                simulation.network(), tool.host(), simulation.scheduler().outside());
        SnapshotLink.Opener opener = address -> new RespLink(
                address,
                () -> RespClient.connect(sockets, address.replaceAll(":.*", ""), Machine.PORT, RespLink.TIMEOUT_MS),
                List.of());
        RespConnection client = target.connect(tool);
        RdbFileReader.Visitor restore = (key, value, expireAtMs) -> assertEquals(
                OK, client.command("RESTORE", Ascii.string(key), "0", Ascii.string(DumpPayload.of(value))));
        try (ClusterLinks links = new ClusterLinks(first.address(), opener);
                BackupStore store = BackupStore.open("backups", fileOf(tool, "/"))) {
            new Backup(simulation.runtime(), links, store, "backup", Progress.NONE)
                    .take(Backup.TIMEOUT)
                    .read(new DataTypes(TestHooks.NONE.types()), restore, Progress.NONE);
        }
        samples.check(client);
        tool.kill();
    }

    /** The digests of all values. A node answers with zeros for the keys that it does not serve. */
    private static Set<String> digests(Cluster cluster) {
        String[] command = words("DEBUG DIGEST-VALUE " + String.join(" ", ModuleSamples.KEYS));
        return cluster.others().stream()
                .flatMap(node -> cluster.ask(node, command).asTexts().stream())
                .filter(digest -> !digest.matches("0+"))
                .collect(Collectors.toSet());
    }
}
