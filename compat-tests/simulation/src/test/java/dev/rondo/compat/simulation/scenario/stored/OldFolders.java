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
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.recovery.Recovery;
import dev.rondo.server.migration.MigratedCopies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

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

    /** Runs {@code rondo recover --to-file}, and starts a single server on the result. */
    static Cluster recover(Scenario scenario, Machine... survivors) throws IOException {
        Cluster server = scenario.prepare(Form.SINGLE, Mode.ASYNC, 1, "dir /recovered");
        Path target = Files.createDirectories(folderOf(server.node(0)).resolveSibling("recovered"));
        NodeRuntime runtime = scenario.simulation().runtime();
        List<Path> folders = Stream.of(survivors).map(Cluster::folderOf).toList();
        try (MigratedCopies migrated = new MigratedCopies(runtime, target)) {
            new Recovery(runtime, folders, migrated, runtime.wallMs()).writeFile(target.resolve("dump.rdb"));
        }
        assertEquals(Set.of("", "dump.rdb"), StoredData.checksumsOf(target).keySet(), "the copies are deleted");
        start(server);
        return server;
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
