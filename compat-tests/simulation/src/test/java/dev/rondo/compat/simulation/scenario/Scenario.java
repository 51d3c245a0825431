package dev.rondo.compat.simulation.scenario;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Conditions;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.cluster.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Gives a test its own simulation, and keeps the timeline if the test fails. The test's thread drives the simulation,
 * so the test must not wait in real time. {@code -Drondo.seed=N} plays the same story with other timing.
 *
 * <pre>{@code
 * @RegisterExtension
 * final Scenario scenario = new Scenario();
 *
 * @Test
 * void aReplicaTakesOver() {
 *     Cluster cluster = scenario.sharded(Mode.REPLICA, 3);
 *     cluster.route("SET", "key", "value");
 *     cluster.primaryOf("key").kill();
 *     assertEquals(bulk("value"), cluster.route("GET", "key"));
 * }
 * }</pre>
 */
public final class Scenario implements AfterEachCallback {

    private static final Path TIMELINES = Path.of("target", "timelines");

    static final int SHORT_LOG_BYTES = 1 << 20;

    private final Conditions conditions;
    private Simulation simulation;

    public Scenario() {
        this(Conditions.USUAL);
    }

    public Scenario(Conditions conditions) {
        this.conditions = conditions;
    }

    public Simulation simulation() {
        if (simulation == null) {
            simulation = new Simulation(Long.getLong("rondo.seed", 1), conditions);
        }
        return simulation;
    }

    /** Lets the nodes that start from now on write checkpoints early. See {@link Cluster#causeCheckpoint}. */
    public Scenario withShortLogs() {
        simulation().limit("checkpoint-log-bytes", SHORT_LOG_BYTES);
        return this;
    }

    /** Starts a sharded cluster, and waits until it is whole. Each directive is a line of redis.conf. */
    public Cluster sharded(Mode mode, int nodes, String... directives) {
        return start(Form.SHARDED, mode, nodes, directives);
    }

    /** Like {@link #sharded}, for a replicated server. */
    public Cluster replicated(Mode mode, int nodes, String... directives) {
        return start(Form.REPLICATED, mode, nodes, directives);
    }

    /** Like {@link #sharded}, for a single server. */
    public Cluster single(String... directives) {
        return start(Form.SINGLE, Mode.ASYNC, 1, directives);
    }

    /** Like {@link #sharded}, for any form. */
    public Cluster start(Form form, Mode mode, int nodes, String... directives) {
        Cluster cluster = prepare(form, mode, nodes, directives);
        cluster.nodes().forEach(Machine::start);
        cluster.awaitWhole();
        return cluster;
    }

    /** Like {@link #start}, but no node runs yet. */
    public Cluster prepare(Form form, Mode mode, int nodes, String... directives) {
        return new Cluster(simulation(), form, mode, nodes, List.of(directives));
    }

    @Override
    public void afterEach(ExtensionContext test) throws IOException {
        if (simulation == null) {
            return;
        }
        try (Simulation ended = simulation) {
            simulation = null;
            if (test.getExecutionException().isPresent()) {
                String name = test.getRequiredTestClass().getSimpleName() + "."
                        + test.getRequiredTestMethod().getName();
                Path file = Files.createDirectories(TIMELINES).resolve(name + ".log");
                Files.write(file, ended.timeline().lines());
                throw new AssertionError("The timeline is in " + file.toAbsolutePath());
            }
        }
    }
}
