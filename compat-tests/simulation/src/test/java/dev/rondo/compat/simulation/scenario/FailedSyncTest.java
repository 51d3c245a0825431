package dev.rondo.compat.simulation.scenario;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** After a failed fsync, the page cache shows data that the disk lacks, and the next fsync succeeds. */
class FailedSyncTest {

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void aFailureDuringAStartLeavesNoHoleInTheRaftLog(Form form) {
        Cluster cluster = scenario.start(form, Mode.RAFT, 3);
        killDuringSync(cluster);
        assertSurvivesFailedStart(cluster);
    }

    @Test
    void aFailureDuringAStartLeavesNoHoleInTheAof() {
        Cluster cluster = scenario.single("appendonly yes", "appendfsync always");
        killDuringSync(cluster);
        assertSurvivesFailedStart(cluster);
    }

    @Test
    void aFailureWithATornEndOnAFullDiskLeavesNoHoleEither() throws IOException {
        Cluster cluster = scenario.single("appendonly yes", "appendfsync always");
        killDuringSync(cluster);
        Machine node = cluster.node(0);
        Files.writeString(
                Cluster.folderOf(node).resolve("appendonlydir/appendonly.aof.1.incr.aof"),
                "*",
                StandardOpenOption.APPEND);
        Runnable free = node.fillDisk(0); // no room for a note of the failure
        node.disk().failNextSync();
        node.start();
        cluster.eventually(() -> !node.isAlive());
        free.run();
        assertSurvivesPowerCut(cluster);
    }

    private static void killDuringSync(Cluster cluster) {
        assertEquals(OK, cluster.route("SET", "{k}before", "1"));
        RespConnection client = cluster.connect(cluster.primaryOf("k"));
        List<Runnable> cures = cluster.nodes().stream()
                .map(node -> node.slowDisk(ofSeconds(1).toNanos()))
                .toList();
        client.queue(List.of("SET", "{k}large", "x".repeat(20_000)));
        client.flush();
        cluster.sleep(ofMillis(100));
        cluster.nodes().forEach(Machine::kill);
        cures.forEach(Runnable::run);
    }

    private static void assertSurvivesFailedStart(Cluster cluster) {
        for (Machine node : cluster.nodes()) {
            node.disk().failNextSync();
            node.start();
        }
        cluster.eventually(() -> cluster.others().isEmpty());
        assertSurvivesPowerCut(cluster);
    }

    private static void assertSurvivesPowerCut(Cluster cluster) {
        cluster.nodes().forEach(Machine::start);
        cluster.awaitWhole();
        assertEquals(OK, cluster.route("SET", "{k}after", "2"));
        cluster.nodes().forEach(Machine::cutPower);
        cluster.nodes().forEach(Machine::start);
        cluster.awaitWhole();
        assertEquals(
                List.of(bulk("1"), bulk("2")),
                cluster.route("MGET", "{k}before", "{k}after").asList());
    }
}
