package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StartException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Command line of the differential tester: {@code --commands 1000000 --families strings,keys}. Starts redis-server and
 * Rondo, unless the ports of running servers are given. The exit code is 1 if there is a difference that is not listed
 * as known.
 */
@Command(name = "fuzz", mixinStandardHelpOptions = true, description = "Holds Rondo against Redis or Valkey.")
public final class DifferentialRun implements Callable<Integer> {
    private static final int EPISODES_PER_LIFE = 1000;

    @Option(names = "--commands", description = "how many commands to compare (default: ${DEFAULT-VALUE})")
    private long commands = 1_000_000;

    @Option(names = "--seed", description = "the seed that a failed run printed (default: a random one)")
    private long seed = ThreadLocalRandom.current().nextLong(1_000_000_000L);

    @Option(names = "--families", split = ",", description = "which command families (default: all)")
    private @Nullable List<String> families;

    @Option(
            names = "--cluster",
            description = "hold a cluster of two nodes against redis-server, in episodes of 100 commands: their copies"
                    + " are compared after each, and after each thousand the primary is killed")
    private boolean cluster;

    @Option(
            names = "--replicated",
            description =
                    "hold a replicated server against redis-server, with any keys in all databases, at a node that"
                            + " is not the primary; the digests of its three nodes are compared after each thousand commands")
    private boolean replicated;

    @Option(
            names = "--mode",
            description = "commit-mode for --cluster and --replicated: async, replica or raft, which has three nodes"
                    + " (default: ${DEFAULT-VALUE})")
    private String mode = "async";

    @Option(
            names = "--disk",
            description = "after each thousand commands, redis-server and Rondo load the files of each other")
    private boolean disk;

    @Option(
            names = "--replay",
            description = "without another server: check that each write replays to the same keys, and survives the"
                    + " RDB format, while keys expire and are evicted, and rights and settings change")
    private boolean replay;

    @Option(names = "--differences", description = "how many distinct differences to look for (default: 1)")
    private int maxDifferences = 1;

    @Option(names = "--events", description = "compare keyspace events too")
    private boolean events;

    @Mixin
    private ModelOptions reference = new ModelOptions();

    @Option(names = "--candidate-port", description = "a running server on loopback to hold against it; emptied too")
    private int candidatePort;

    public static void main(String[] args) {
        System.exit(ModelOptions.execute(new DifferentialRun(), args));
    }

    @Override
    public Integer call() throws ConfigException, StartException {
        if (replay) {
            return checkReplay();
        }
        Model model = reference.identify();
        if (disk && model != Model.installed()) {
            throw reference.usageError("--disk works only with the installed Redis.");
        }
        List<CommandFamily> chosen = choose(Families.of(model));
        long beginNs = System.nanoTime();
        DifferentialTester.Result result = compare(chosen, Differences.of(model));
        return report(result, (System.nanoTime() - beginNs) / 1e9);
    }

    private int checkReplay() throws ConfigException, StartException {
        if (cluster || replicated || disk || events || candidatePort != 0) {
            throw reference.usageError("--replay has its own server, and can't be combined with another mode.");
        }
        DifferentialRun.class.getClassLoader().setPackageAssertionStatus("dev.rondo", true);
        try (ReplayTester tester = new ReplayTester(choose(ReplayTester.allFamilies()))) {
            long beginNs = System.nanoTime();
            DifferentialTester.Result result = tester.run(seed, commands, maxDifferences);
            System.out.println("write commands that have never succeeded: " + tester.unreachedWrites());
            return report(result, (System.nanoTime() - beginNs) / 1e9);
        }
    }

    private List<CommandFamily> choose(List<CommandFamily> all) {
        List<CommandFamily> chosen = families == null ? all : Families.named(all, families);
        System.out.printf(
                "seed %d, %d commands of %s%n",
                seed, commands, chosen.stream().map(CommandFamily::name).toList());
        return chosen;
    }

    private DifferentialTester.Result compare(List<CommandFamily> chosen, Differences meant)
            throws ConfigException, StartException {
        if (disk) {
            return new DiskTester(meant, chosen).run(seed, commands, maxDifferences);
        }
        if (replicated) {
            return compareGroup(chosen, meant);
        }
        return cluster ? compareCluster(chosen, meant) : comparePlain(chosen, meant);
    }

    private DifferentialTester.Result compareGroup(List<CommandFamily> chosen, Differences meant) {
        try (OptionalServer model = reference.plain();
                RondoGroup group = GroupTester.startGroup(mode)) {
            EpisodeRunner runner = GroupTester.runner(model.port(), group, meant);
            return new DifferentialTester(events ? runner.comparingEvents() : runner, GroupTester.generator(chosen))
                    .run(seed, commands, maxDifferences);
        }
    }

    private DifferentialTester.Result comparePlain(List<CommandFamily> chosen, Differences meant)
            throws ConfigException, StartException {
        if (candidatePort != 0) {
            return comparePlain(chosen, meant, candidatePort);
        }
        try (ShadowedServer candidate = new ShadowedServer(new Config(), TestHooks.NONE)) {
            DifferentialTester.Result result = comparePlain(chosen, meant, candidate.port());
            List<String> differences = new ArrayList<>(result.differences());
            candidate.takeDifference().ifPresent(text -> differences.add("in a replay: " + text));
            return new DifferentialTester.Result(result.commands(), differences, result.explained());
        }
    }

    private DifferentialTester.Result comparePlain(List<CommandFamily> chosen, Differences meant, int port) {
        try (OptionalServer model = reference.plain()) {
            EpisodeRunner runner = new EpisodeRunner(model.port(), port, meant);
            return new DifferentialTester(
                            events ? runner.comparingEvents() : runner, new EpisodeGenerator(chosen, KeyNames.ANY_SLOT))
                    .run(seed, commands, maxDifferences);
        }
    }

    private DifferentialTester.Result compareCluster(List<CommandFamily> chosen, Differences meant) {
        try (OptionalServer model = reference.clusterOfOne();
                // The comparison after a kill writes to the only node that is left.
                RondoCluster candidate =
                        RondoCluster.startSmallest("--commit-mode", mode, "--commit-without-replicas", "continue")) {
            return new ClusterTester(model.port(), candidate, meant, chosen, EPISODES_PER_LIFE)
                    .run(seed, commands / ClusterTester.EPISODE_LENGTH, maxDifferences);
        }
    }

    private static int report(DifferentialTester.Result result, double seconds) {
        result.explained()
                .forEach((reason, count) -> System.out.printf("known difference, %d times: %s%n", count, reason));
        result.differences().forEach(difference -> System.out.printf("DIFFERENCE, %s%n", difference));
        System.out.printf(
                "%d commands compared in %.0f s, %d unexplained differences%n",
                result.commands(), seconds, result.differences().size());
        return result.differences().isEmpty() ? 0 : 1;
    }
}
