package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Command line of the differential tester: {@code --commands 1000000 --families strings,keys}. Starts redis-server and
 * Rondo, unless the ports of running servers are given. The exit code is 1 if there is a difference that is not listed
 * as known.
 */
@Command(name = "fuzz", mixinStandardHelpOptions = true, description = "Holds Rondo against redis-server.")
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

    @Option(names = "--differences", description = "how many distinct differences to look for (default: 1)")
    private int maxDifferences = 1;

    @Option(names = "--events", description = "compare keyspace events too")
    private boolean events;

    @Option(names = "--model-port", description = "a running redis-server on loopback; it will be emptied")
    private int modelPort;

    @Option(names = "--candidate-port", description = "a running server on loopback to hold against it; emptied too")
    private int candidatePort;

    public static void main(String[] args) {
        System.exit(new CommandLine(new DifferentialRun()).execute(args));
    }

    @Override
    public Integer call() {
        List<CommandFamily> chosen = families == null ? Families.all() : Families.named(families);
        System.out.printf(
                "seed %d, %d commands of %s%n",
                seed, commands, chosen.stream().map(CommandFamily::name).toList());
        long beginNs = System.nanoTime();
        DifferentialTester.Result result = compare(chosen);
        return report(result, (System.nanoTime() - beginNs) / 1e9);
    }

    private DifferentialTester.Result compare(List<CommandFamily> chosen) {
        if (disk) {
            return new DiskTester(differences(), chosen).run(seed, commands, maxDifferences);
        }
        if (replicated) {
            return compareGroup(chosen);
        }
        return cluster ? compareCluster(chosen) : comparePlain(chosen);
    }

    private DifferentialTester.Result compareGroup(List<CommandFamily> chosen) {
        try (OptionalServer model = new OptionalServer(modelPort, () -> RedisServers.plain(RedisServers.prompt()));
                RondoGroup group = GroupTester.startGroup(mode)) {
            EpisodeRunner runner = GroupTester.runner(model.port(), group, differences(model));
            return new DifferentialTester(events ? runner.comparingEvents() : runner, GroupTester.generator(chosen))
                    .run(seed, commands, maxDifferences);
        }
    }

    private DifferentialTester.Result comparePlain(List<CommandFamily> chosen) {
        try (OptionalServer model = new OptionalServer(modelPort, () -> RedisServers.plain(RedisServers.prompt()));
                OptionalServer candidate = new OptionalServer(candidatePort, RondoNodes::plainAsUsersDo)) {
            EpisodeRunner runner = new EpisodeRunner(model.port(), candidate.port(), differences(model));
            return new DifferentialTester(
                            events ? runner.comparingEvents() : runner, new EpisodeGenerator(chosen, KeyNames.ANY_SLOT))
                    .run(seed, commands, maxDifferences);
        }
    }

    private DifferentialTester.Result compareCluster(List<CommandFamily> chosen) {
        try (OptionalServer model =
                        new OptionalServer(modelPort, () -> RedisServers.clusterOfOne(RedisServers.prompt()));
                // The comparison after a kill writes to the only node that is left.
                RondoCluster candidate =
                        RondoCluster.startSmallest("--commit-mode", mode, "--commit-without-replicas", "continue")) {
            return new ClusterTester(model.port(), candidate, differences(model), chosen, EPISODES_PER_LIFE)
                    .run(seed, commands / ClusterTester.EPISODE_LENGTH, maxDifferences);
        }
    }

    /** Returns the intended differences for the version of the installed redis-server. */
    private static Differences differences() {
        try (OptionalServer model = new OptionalServer(0, RedisServers::plain)) {
            return differences(model);
        }
    }

    /** Returns the intended differences for the version of this redis-server. */
    private static Differences differences(OptionalServer model) {
        try (RespConnection connection = RespConnection.to(model.port())) {
            String info = connection.command("INFO", "server").asText();
            return Differences.ofRondo(info.replaceFirst("(?s).*\\nredis_version:([^\\r\\n]+).*", "$1"));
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
