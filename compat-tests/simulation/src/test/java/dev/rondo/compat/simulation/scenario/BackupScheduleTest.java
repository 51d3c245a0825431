package dev.rondo.compat.simulation.scenario;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.folderOf;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.StoredBackup;
import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each machine has a disk of its own, so these clusters have one node. */
class BackupScheduleTest {
    private static final String TARGET = "/backups";
    private static final Duration INTERVAL = Duration.ofSeconds(20);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private static String[] schedule(Form form, Mode mode) {
        return new String[] {
            "backup-target " + TARGET,
            "backup-interval " + INTERVAL.toSeconds(),
            "backup-keep 2",
            form.hasRaftLog(mode) ? "" : "appendonly yes"
        };
    }

    private static List<String> backupsOn(Machine node, long keys) {
        try (BackupStore store = BackupStore.open(TARGET, folderOf(node))) {
            return StoredBackup.list(store, problem -> {}).stream()
                    .filter(backup -> backup.manifest().keys() == keys)
                    .map(StoredBackup::folder)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void stop(Cluster cluster) {
        cluster.node(0).stop();
        cluster.eventually(() -> !cluster.node(0).isAlive());
    }

    @ParameterizedTest
    @CsvSource({"SINGLE,ASYNC", "SHARDED,ASYNC", "SHARDED,RAFT", "REPLICATED,RAFT"})
    void aClusterDeletesItsOwnBackupsAcrossRestartsAndNeverThoseOfAnEarlierOne(Form form, Mode mode)
            throws IOException {
        Cluster cluster = scenario.start(form, mode, 1, schedule(form, mode));
        Machine node = cluster.node(0);
        assertEquals(OK, cluster.route("SET", "earlier", "cluster"));
        cluster.eventually(INTERVAL.multipliedBy(3), () -> backupsOn(node, 1).size() == 2);
        stop(cluster);
        List<String> earlier = backupsOn(node, 1);
        List<String> empty = backupsOn(node, 0);

        Folders.delete(folderOf(node));
        node.start();
        cluster.awaitWhole();
        assertEquals(OK, cluster.route("MSET", "{a}1", "later", "{a}2", "cluster"));
        cluster.eventually( // the earlier cluster's last backup does not put off the first one
                INTERVAL.dividedBy(4),
                () -> backupsOn(node, 0).size() + backupsOn(node, 2).size() > empty.size());
        cluster.eventually(INTERVAL.multipliedBy(3), () -> backupsOn(node, 2).size() == 2);
        List<String> beforeRestart = backupsOn(node, 2);
        stop(cluster);
        node.start();
        cluster.eventually(
                INTERVAL.multipliedBy(4), () -> backupsOn(node, 2).stream().noneMatch(beforeRestart::contains));

        assertEquals(2, backupsOn(node, 2).size());
        assertEquals(earlier, backupsOn(node, 1));
    }

    @ParameterizedTest
    @CsvSource({"SINGLE,ASYNC", "SHARDED,ASYNC", "SHARDED,RAFT", "REPLICATED,RAFT"})
    void aWrongTargetStopsANewNodeButNoNodeThatComesBack(Form form, Mode mode) throws IOException {
        Cluster cluster = scenario.prepare(form, mode, 1, schedule(form, mode));
        Machine node = cluster.node(0);
        Files.createFile(folderOf(node).resolve(TARGET));
        for (int start = 0; start < 2; start++) { // systemd and Kubernetes try again
            node.start();
            cluster.eventually(() -> !node.isAlive());
            String reason = requireNonNull(node.exit()).reason();
            assertTrue(reason.contains("backup-target: /backups"), reason);
        }

        Files.delete(folderOf(node).resolve(TARGET));
        node.start();
        cluster.eventually(() -> cluster.hasLogged(node, "Backed up"));
        stop(cluster);
        Folders.delete(folderOf(node).resolve(TARGET));
        Files.createFile(folderOf(node).resolve(TARGET));
        node.start();
        cluster.awaitWhole();
        assertEquals(OK, cluster.route("SET", "key", "value"));
        cluster.eventually(() -> cluster.hasLogged(node, "can't take scheduled backups: backup-target: /backups"));
        assertTrue(cluster.page(node, "/metrics").body().contains("\nrondo_backup_target_failed 1"));

        Files.delete(folderOf(node).resolve(TARGET));
        cluster.eventually(
                INTERVAL.multipliedBy(2),
                () -> cluster.page(node, "/metrics").body().contains("\nrondo_backup_target_failed 0"));
    }
}
