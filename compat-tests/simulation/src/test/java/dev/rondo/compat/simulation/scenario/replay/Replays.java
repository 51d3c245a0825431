package dev.rondo.compat.simulation.scenario.replay;

import static dev.rondo.compat.simulation.scenario.Cluster.folderOf;
import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.cluster.Simulation;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.bootstrap.recovery.Recovery;
import dev.rondo.server.migration.MigratedCopies;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Steps that the scenarios about replayed effects share. */
final class Replays {

    private Replays() {}

    /** Runs commands that are separated by semicolons. None may fail. */
    static void run(RespConnection client, String commands) {
        for (String command : commands.split("; ", -1)) {
            Reply reply = client.command(words(command));
            assertFalse(reply.isError(), () -> command + ": " + reply);
        }
    }

    static void expectFailures(Scenario scenario) {
        scenario.simulation()
                .expectLogged(
                        Pattern.compile(
                                "replica differs|a bug on purpose|needs a repair|of its primary fails here|of the append-only log fails"));
    }

    /** Stops a cluster of one node as SIGTERM does, starts it again, and connects a client. */
    static RespConnection restart(Cluster cluster) {
        Machine node = cluster.node(0);
        cluster.stop(node);
        node.start();
        cluster.awaitWhole();
        return cluster.connect(node);
    }

    /** The result of {@code rondo recover}, and a client of a single server that has loaded it. */
    record Recovered(List<String> damagedKeys, RespConnection client) {}

    static Recovered recover(Scenario scenario, Machine... dead) throws IOException {
        Simulation simulation = scenario.simulation();
        List<Path> folders = Stream.of(dead).map(Cluster::folderOf).toList();
        Cluster single = scenario.prepare(Form.SINGLE, Mode.ASYNC, 1);
        Machine server = single.node(0);
        try (MigratedCopies migrated = new MigratedCopies(simulation.runtime(), folderOf(server))) {
            Recovery recovery = new Recovery(
                    simulation.runtime(),
                    folders,
                    migrated,
                    simulation.runtime().wallMs());
            recovery.writeFile(folderOf(server).resolve("dump.rdb"));
            server.start();
            single.awaitWhole();
            return new Recovered(recovery.report().damagedKeys(), single.connect(server));
        }
    }
}
