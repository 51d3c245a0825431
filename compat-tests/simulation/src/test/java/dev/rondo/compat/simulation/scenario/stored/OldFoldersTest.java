package dev.rondo.compat.simulation.scenario.stored;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.folderOf;
import static dev.rondo.compat.simulation.scenario.stored.OldFolders.assertAllKeys;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.StoredData;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The folders that the build of each cluster version has written open, whole. */
class OldFoldersTest {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    static Stream<Arguments> singleServers() {
        return StoredData.VERSIONS.stream()
                .flatMap(version -> Stream.of(
                        arguments(version, "killed", "yes"),
                        arguments(version, "stopped", "yes"),
                        arguments(version, "killed", "no"),
                        arguments(version, "stopped", "no")));
    }

    @ParameterizedTest(name = "version {0}, {1}, appendonly {2}")
    @MethodSource("singleServers")
    void aSingleServerLoadsItsAofOrItsSnapshot(int version, String end, String appendOnly) {
        Cluster server =
                OldFolders.prepare(scenario, version, Form.SINGLE, Mode.ASYNC, end, "appendonly " + appendOnly);
        OldFolders.start(server);
        assertAllKeys(server);
    }

    /** A replicated server writes the same files in all modes, and can change its mode while it is stopped. */
    static Stream<Arguments> clusters() {
        return StoredData.VERSIONS.stream()
                .flatMap(version -> Stream.of(
                        arguments(version, Form.SHARDED, Mode.ASYNC, "killed"),
                        arguments(version, Form.SHARDED, Mode.ASYNC, "stopped"),
                        arguments(version, Form.SHARDED, Mode.REPLICA, "killed"),
                        arguments(version, Form.SHARDED, Mode.REPLICA, "stopped"),
                        arguments(version, Form.SHARDED, Mode.RAFT, "killed"),
                        arguments(version, Form.SHARDED, Mode.RAFT, "stopped"),
                        arguments(version, Form.REPLICATED, Mode.ASYNC, "killed"),
                        arguments(version, Form.REPLICATED, Mode.REPLICA, "stopped"),
                        arguments(version, Form.REPLICATED, Mode.RAFT, "killed")));
    }

    @ParameterizedTest(name = "version {0}, {1}, {2}, {3}")
    @MethodSource("clusters")
    void aClusterHasItsKeysFunctionsUsersAndSettingsAndGoesOn(int version, Form form, Mode mode, String end) {
        boolean hasAof = form == Form.SHARDED && mode != Mode.RAFT;
        Cluster cluster =
                OldFolders.prepare(scenario, version, form, mode, end, "appendonly " + (hasAof ? "yes" : "no"));
        OldFolders.start(cluster);
        assertAllKeys(cluster);
        for (Machine node : cluster.nodes()) {
            assertEquals(
                    List.of(), StoredData.wrongUsersAndSettings((_, command) -> cluster.askLocally(node, command)));
        }

        assertEquals(OK, cluster.route("SET", "{a}later", "1"));
        cluster.assertEqualCopies();
        cluster.primaryOf("{a}later").kill();
        assertEquals(integer(2), cluster.route("INCR", "{a}later"));
        assertEquals(bulk("42"), cluster.route("GET", "{a}old:counter"));
    }

    @ParameterizedTest(name = "version {0}, {1}")
    @CsvSource({"3, SHARDED", "3, REPLICATED", "4, SHARDED", "4, REPLICATED"})
    void theLastFolderOfAClusterIsRecoveredAndStaysAsItIs(int version, Form form) throws IOException {
        Machine survivor =
                OldFolders.prepare(scenario, version, form, Mode.RAFT, "killed").node(1);
        Map<String, Long> before = StoredData.checksumsOf(folderOf(survivor));
        assertAllKeys(OldFolders.recover(scenario, survivor));
        assertEquals(before, StoredData.checksumsOf(folderOf(survivor)));
    }
}
