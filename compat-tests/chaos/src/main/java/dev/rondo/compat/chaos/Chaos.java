package dev.rondo.compat.chaos;

import dev.rondo.compat.chaos.fault.LoopDisk;
import dev.rondo.compat.chaos.fault.Loopback;
import dev.rondo.compat.chaos.fault.Namespaces;
import dev.rondo.compat.chaos.fault.Network;
import dev.rondo.compat.chaos.fault.Scheduler;
import dev.rondo.compat.checks.Report;
import dev.rondo.compat.checks.Settings;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.scenario.ScenarioKind;
import dev.rondo.compat.testkit.RondoNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Command line of the chaos tests: {@code --minutes 5 --seed 1}. If network namespaces are available (Linux, as root),
 * it creates a private network of them and runs itself again inside. Then the network cuts the links, and not the
 * nodes. It always removes the namespaces. The exit code is 1 on a violation.
 */
@Command(
        name = "chaos",
        subcommands = {
            Kills.class,
            Pauses.class,
            Freezes.class,
            Resize.class,
            Restarts.class,
            Crashes.class,
            Outages.class,
            LargeSlot.class,
            RingSimulation.class
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Lets faults happen to a cluster under load and checks that it keeps its promises.",
            "With mode raft, single operations must be linearizable, and transactions strictly serializable."
        })
public final class Chaos implements Callable<Integer> {
    /** The memory that an operation takes in the history and in its check, about. */
    private static final int OPERATION_BYTES = 1000;

    /** The time that a fault takes with its check, about. */
    private static final double FAULT_SECONDS = 15;

    /** The keys of the clients must fit below the watermark too. */
    private static final int MAX_FILL_PERCENT = 80;

    private static final long PATIENCE_SECONDS = 15;

    @Option(names = "--minutes", description = "how long (default: ${DEFAULT-VALUE})")
    private double minutes = 5;

    @Option(names = "--times", description = "end after this number of faults, and not after --minutes")
    private @Nullable Integer times;

    @Option(names = "--seed", description = "decides faults and operations (default: a random one)")
    private long seed = ThreadLocalRandom.current().nextLong(1_000_000_000L);

    @Option(names = "--mode", description = "the commit mode: async, replica or raft (default: ${DEFAULT-VALUE})")
    private Mode mode = Mode.ASYNC;

    @Option(names = "--replicated", description = "test a replicated server, and not a sharded cluster")
    private boolean isReplicated;

    @Option(names = "--aof", description = "in the modes async and replica: nodes return with their data from disk")
    private boolean hasAof;

    @Option(names = "--nodes", description = "nodes at the start, at least 3 (default: ${DEFAULT-VALUE})")
    private int nodes = 4;

    @Option(names = "--clients", description = "client threads (default: ${DEFAULT-VALUE})")
    private int clients = 12;

    @Option(names = "--ops", description = "operations a second of all clients together (default: ${DEFAULT-VALUE})")
    private int opsPerSecond = 1200;

    @Option(
            names = "--faults",
            split = ",",
            completionCandidates = FaultNames.class,
            description = "which faults: ${COMPLETION-CANDIDATES}" + " (default: all that the mode can survive)")
    private @Nullable List<FaultKind> faults;

    @Option(
            names = "--scenarios",
            split = ",",
            completionCandidates = ScenarioNames.class,
            description = "what further clients do, at main ports and gateways: ${COMPLETION-CANDIDATES}"
                    + " (default: all that the mode supports)")
    private @Nullable List<ScenarioKind> scenarios;

    @Option(
            names = "--loss-window-ms",
            description =
                    "the oldest acknowledged write that a crash may cost in mode async (default: ${DEFAULT-VALUE})")
    private long lossWindowMs = 1000;

    @Option(
            names = "--fill",
            paramLabel = "PERCENT",
            description = "first fill the nodes to this part of their memory limit, for example 70")
    private int fillPercent;

    @Option(names = "--loopback", description = "run on 127.0.0.1 even where a private network can be made")
    private boolean loopback;

    @Option(
            names = "--directive",
            description = "a further argument of every node, for example --directive=--replicas=2")
    private List<String> directives = new ArrayList<>();

    @Option(names = "--inside", hidden = true, description = "the namespaces in which this process runs already")
    private @Nullable String inside;

    /** The faults that {@code --help} lists. */
    static final class FaultNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Scheduler.kindsFor(Form.REPLICATED, Mode.RAFT, false).stream()
                    .map(Enum::name)
                    .iterator();
        }
    }

    /** The scenarios that {@code --help} lists. */
    static final class ScenarioNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return ScenarioKind.usualFor(Form.REPLICATED, Mode.RAFT).stream()
                    .map(Enum::name)
                    .iterator();
        }
    }

    public static void main(String[] args) {
        Chaos chaos = new Chaos();
        chaos.arguments = List.of(args);
        CommandLine line = new CommandLine(chaos).setCaseInsensitiveEnumValuesAllowed(true);
        System.exit(line.execute(args));
    }

    private List<String> arguments = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (nodes < 3) {
            System.err.println("chaos: --nodes must be at least 3");
            return 2;
        }
        if (faults != null && !possibleFaults().containsAll(faults)) {
            System.err.println("chaos: with mode " + mode + ", the faults can be " + possibleFaults());
            return 2;
        }
        if (scenarios != null && !possibleScenarios().containsAll(scenarios)) {
            System.err.println("chaos: with mode " + mode + ", the scenarios can be " + possibleScenarios());
            return 2;
        }
        if (fillPercent < 0 || fillPercent > MAX_FILL_PERCENT) {
            System.err.println("chaos: --fill must be between 0 and " + MAX_FILL_PERCENT);
            return 2;
        }
        if (isReplicated && (hasAof || fillPercent > 0)) {
            System.err.println("chaos: --aof and --fill are for sharded clusters");
            return 2;
        }
        if (times != null && times < 0) {
            System.err.println("chaos: --times must not be negative");
            return 2;
        }
        double seconds = times == null ? minutes * 60 : times * FAULT_SECONDS;
        long historyMb = mode == Mode.RAFT ? Math.round(seconds * opsPerSecond * OPERATION_BYTES) >> 20 : 0;
        if (inside == null && historyMb > Runtime.getRuntime().maxMemory() >> 20) {
            System.err.println(
                    "chaos: checking such a long run needs more memory; set RONDO_JAVA_OPTS=-Xmx" + historyMb + "m");
            return 2;
        }
        if (hasAof) {
            directives.addAll(List.of("--appendonly", "yes"));
        }
        if (inside != null) {
            ProcessHandle.current().parent().ifPresent(parent -> parent.onExit().thenRun(() -> System.exit(3)));
            return run(Namespaces.existing(inside, nodes + 1));
        }
        if (!loopback) {
            try {
                return runInNamespaces();
            } catch (IOException e) {
                System.out.println(
                        "No private network can be made here (" + e.getMessage() + "): all nodes on loopback");
            }
        }
        return run(new Loopback(nodes + 1));
    }

    private Form form() {
        return isReplicated ? Form.REPLICATED : Form.SHARDED;
    }

    private Set<FaultKind> possibleFaults() {
        return Scheduler.kindsFor(form(), mode, hasAof);
    }

    private Set<ScenarioKind> possibleScenarios() {
        return ScenarioKind.usualFor(form(), mode);
    }

    private int run(Network network) throws IOException {
        Set<FaultKind> chosen = faults == null ? possibleFaults() : EnumSet.copyOf(faults);
        List<LoopDisk> disks = new ArrayList<>();
        try {
            if (chosen.stream().anyMatch(Scheduler.OF_DISKS::contains) && !createAll(disks)) {
                chosen.removeAll(Scheduler.OF_DISKS);
            }
            return run(network, chosen, disks);
        } finally {
            disks.forEach(LoopDisk::close);
        }
    }

    /** Creates a disk for each place. Returns false, with an empty list, if this machine does not allow it. */
    private boolean createAll(List<LoopDisk> disks) {
        try {
            while (disks.size() <= nodes) {
                disks.add(LoopDisk.create());
            }
            return true;
        } catch (IOException e) {
            System.out.println("No power cuts and no full disks, since nodes can't have their own: " + e.getMessage());
            disks.forEach(LoopDisk::close);
            disks.clear();
            return false;
        }
    }

    private int run(Network network, Set<FaultKind> chosen, List<LoopDisk> disks) throws IOException {
        Settings checks = ChaosSettings.load(seed, form(), mode, clients, opsPerSecond)
                .scenarios(scenarios == null ? possibleScenarios() : EnumSet.copyOf(scenarios))
                .lossWindow(Duration.ofMillis(lossWindowMs))
                .build();
        long durationMs = times == null ? Math.round(minutes * 60_000) : Long.MAX_VALUE;
        ChaosSettings settings = new ChaosSettings(checks, durationMs, nodes, chosen, fillPercent, directives);
        String length = times == null ? minutes + " minutes" : times + " faults";
        System.out.printf("seed %d, mode %s, %d nodes, %s%n", seed, mode, nodes, length);
        List<String> node = chosen.contains(FaultKind.CLOCK_JUMP)
                ? RondoNodes.clockedCommandLineAsUsersDo()
                : RondoNodes.commandLineAsUsersDo();
        ChaosRun.Plan plan = ChaosRun.Plan.scheduled(settings, times == null ? Integer.MAX_VALUE : times);
        Report report = new ChaosRun(settings, network, place -> node, plan, System.out, disks).run();
        System.out.print(report);
        return report.isClean() ? 0 : 1;
    }

    /** Creates the network, runs this program again inside it, and removes the network. */
    private int runInNamespaces() throws IOException, InterruptedException {
        Namespaces namespaces = Namespaces.create(nodes + 1);
        List<String> command = new ArrayList<>(namespaces.hubLauncher());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-Xmx" + Runtime.getRuntime().maxMemory());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Chaos.class.getName()));
        command.addAll(arguments);
        command.addAll(List.of("--inside", namespaces.name()));
        if (!arguments.contains("--seed") && arguments.stream().noneMatch(each -> each.startsWith("--seed="))) {
            command.addAll(List.of("--seed", Long.toString(seed)));
        }
        Process process;
        try {
            process = new ProcessBuilder(command).inheritIO().start();
        } catch (IOException e) {
            namespaces.remove();
            throw e;
        }
        Thread onExit = new Thread(() -> end(process, namespaces));
        Runtime.getRuntime().addShutdownHook(onExit);
        int exitCode = process.waitFor();
        Runtime.getRuntime().removeShutdownHook(onExit);
        namespaces.remove();
        return exitCode;
    }

    private static void end(Process process, Namespaces namespaces) {
        process.destroy();
        try {
            if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        namespaces.remove();
    }
}
