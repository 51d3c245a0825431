package dev.rondo.compat.simulation.scenario.stored;

import static dev.rondo.compat.simulation.scenario.Cluster.folderOf;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.StoredData;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.List;

/** Puts the folders of {@link StoredData} on the disks of simulated machines. */
final class OldFolders {
    /** The simulator's clock begins before the fixtures were written. */
    private static final Duration LATER = Duration.ofDays(3650);

    private OldFolders() {}

    /**
     * No node runs yet.
     *
     * @param end "killed" or "stopped"
     */
    static Cluster prepare(Scenario scenario, int version, Form form, Mode mode, String end, String... directives) {
        String fixture = switch (form) {
            case SINGLE -> "single";
            case SHARDED -> mode == Mode.ASYNC ? "sharded" : "sharded-" + mode;
            case REPLICATED -> "replicated";
        };
        Cluster cluster = scenario.prepare(form, mode, form == Form.SINGLE ? 1 : 3, directives);
        for (int place = 0; place < cluster.nodes().size(); place++) {
            Machine node = cluster.node(place);
            StoredData.unpack(version, fixture + "-" + end, "node" + place, folderOf(node));
            node.moveClock(LATER.toNanos());
        }
        return cluster;
    }

    static void start(Cluster cluster) {
        cluster.nodes().forEach(Machine::start);
        cluster.awaitWhole();
    }

    static void assertAllKeys(Cluster cluster) {
        assertEquals(List.of(), StoredData.wrongReplies((database, command) -> ask(cluster, database, command)));
    }

    /** @param command has its key after its name, unless the database is 0 */
    static Reply ask(Cluster cluster, int database, String... command) {
        if (database == 0) {
            return cluster.route(command);
        }
        try (RespConnection client = cluster.connect(cluster.primaryOf(command[1]))) {
            assertEquals(Cluster.OK, client.command("SELECT", Integer.toString(database)));
            return client.command(command);
        }
    }
}
