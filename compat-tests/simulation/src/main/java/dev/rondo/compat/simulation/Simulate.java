package dev.rondo.compat.simulation;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.server.bootstrap.TestHooks;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code ./rondo simulate}. */
@Command(
        name = "./rondo simulate",
        sortOptions = false,
        description = {
            "Runs whole clusters under load and random faults in virtual time, and checks their guarantees.",
            "A seed decides everything, so any run can be repeated. Ends with 1 if a run has failed."
        })
public final class Simulate implements Callable<Integer> {

    /** A failed run of many shows so many lines of each failure. */
    private static final int BRIEF_LINES = 6;

    @Option(names = "--seed", paramLabel = "N", description = "Runs this seed, and prints its timeline.")
    private @Nullable Long seed;

    @Option(names = "--from", paramLabel = "N", description = "The first of many seeds. Default: a random one.")
    private long from = System.currentTimeMillis() * 1000;

    @Option(names = "--seeds", paramLabel = "N", description = "Ends after so many seeds.")
    private long seeds = Long.MAX_VALUE;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "Begins no seed after so many minutes. Default: 1, unless --seeds is given.")
    private @Nullable Double minutes;

    @Option(names = "--form", description = "single, sharded or replicated. Default: the seed decides.")
    private @Nullable Form form;

    @Option(names = "--mode", description = "async, replica or raft. Default: the seed decides.")
    private @Nullable Mode mode;

    @Option(names = "--nodes", paramLabel = "N", description = "3 or more. Default: the seed decides.")
    private @Nullable Integer nodes;

    @Option(
            names = "--switches",
            description = "Only orderly switches of a replicated server with slow nodes and links, under subscribers.")
    private boolean switches;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this text.")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean wantsHelp;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec command;

    private final TestHooks hooks;

    private Simulate(TestHooks hooks) {
        this.hooks = hooks;
    }

    public static void main(String[] arguments) {
        if (System.identityHashCode(new Object()) != 1) {
            System.err.println(
                    "This JVM lacks the flags of compat-tests/simulation/jvm.options, so no seed will repeat.");
        }
        System.exit(commandLine(TestHooks.NONE).execute(arguments));
    }

    static CommandLine commandLine(TestHooks hooks) {
        return new CommandLine(new Simulate(hooks)).setCaseInsensitiveEnumValuesAllowed(true);
    }

    @Override
    public Integer call() {
        if (nodes != null && nodes < 3) {
            throw new CommandLine.ParameterException(command.commandLine(), "--nodes must be 3 or more");
        }
        if (switches && form != null && form != Form.REPLICATED) {
            throw new CommandLine.ParameterException(command.commandLine(), "--switches needs the form replicated");
        }
        Setup.Choices choices = new Setup.Choices(form, mode, nodes, switches);
        PrintWriter out = command.commandLine().getOut();
        return (seed == null ? runMany(choices, out) : runOne(Setup.draw(seed, choices), out)) ? 0 : 1;
    }

    private boolean runOne(Setup setup, PrintWriter out) {
        SeedRun.Result result = SeedRun.of(setup, hooks, out::println);
        result.failures().forEach(out::println);
        out.println(summary(setup, result));
        return result.failures().isEmpty();
    }

    private boolean runMany(Setup.Choices choices, PrintWriter out) {
        double limitSeconds = 60 * (minutes != null ? minutes : seeds == Long.MAX_VALUE ? 1 : Double.POSITIVE_INFINITY);
        long startNs = System.nanoTime();
        long runs = 0;
        long failed = 0;
        Duration virtualTime = Duration.ZERO;
        Map<RarePath, Integer> reached = new EnumMap<>(RarePath.class);
        Stream.of(RarePath.values()).forEach(path -> reached.put(path, 0));
        for (; runs < seeds && secondsSince(startNs) < limitSeconds; runs++) {
            Setup setup = Setup.draw(from + runs, choices);
            SeedRun.Result result = SeedRun.of(setup, hooks, line -> {});
            virtualTime = virtualTime.plus(result.virtualTime());
            result.reached().forEach(path -> reached.merge(path, 1, Integer::sum));
            out.println(summary(setup, result));
            if (!result.failures().isEmpty()) {
                failed++;
                result.failures().get(0).lines().limit(BRIEF_LINES).forEach(line -> out.println("    " + line));
                out.println("    To repeat it: ./rondo simulate --seed " + setup.seed() + choices.asOptions());
            }
        }
        double seconds = secondsSince(startNs);
        out.println("Seeds that have reached each rare path: " + reached);
        out.printf(
                Locale.ROOT,
                "%d seeds, %d failed. %d virtual seconds in %.0f real ones: %.1f times as fast%n",
                runs,
                failed,
                virtualTime.toSeconds(),
                seconds,
                virtualTime.toSeconds() / seconds);
        return failed == 0;
    }

    private static double secondsSince(long startNs) {
        return (System.nanoTime() - startNs) / 1e9;
    }

    private static String summary(Setup setup, SeedRun.Result result) {
        return String.format(
                Locale.ROOT,
                "seed %d %s: %s, %d faults in %d s, trace %016x",
                setup.seed(),
                result.failures().isEmpty() ? "passed" : "FAILED",
                setup,
                result.faults(),
                result.virtualTime().toSeconds(),
                result.trace());
    }
}
