package dev.rondo.compat.simulation.scenario;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node creates its folders itself, and their names must be as durable as the files in them. */
class FirstStartTest {

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    @Tag("slow")
    void nodesThatHaveOnlyTheirSeedsInCommonFoundOneCluster() {
        Cluster cluster = scenario.start(Form.SHARDED, Mode.ASYNC, 16, "appendonly yes");

        assertEquals(
                List.of(),
                cluster.nodes().stream()
                        .filter(node -> cluster.hasLogged(node, "Not all nodes named in join answer"))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"SINGLE,ASYNC,appendonly yes", "SHARDED,ASYNC,appendonly yes", "SHARDED,RAFT,", "REPLICATED,RAFT,"})
    void aPowerCutAfterTheFirstStartKeepsWhatWasSynced(Form form, Mode mode, String directive) {
        Cluster cluster = scenario.start(
                form, mode, 1, "dir /new/parent/data", "appendfsync always", directive == null ? "" : directive);
        assertEquals(OK, cluster.route("SET", "key", "value"));
        Machine node = cluster.node(0);
        node.disk().loseAllUnsynced();
        node.cutPower();
        node.start();
        assertEquals(bulk("value"), cluster.route("GET", "key"));
    }
}
