package dev.rondo.compat.simulation;

import dev.rondo.compat.checks.ClusterChecks;
import dev.rondo.compat.checks.Settings;
import dev.rondo.compat.checks.cluster.ClusterView;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.cluster.SimulatedCluster;
import dev.rondo.compat.simulation.cluster.Simulation;
import dev.rondo.compat.simulation.kernel.SimulationFailure;
import dev.rondo.runtime.Waits;
import dev.rondo.runtime.Worker;
import dev.rondo.server.bootstrap.TestHooks;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One run: a cluster starts, gets load and some rounds of overlapping faults, and is checked after each round. */
final class SeedRun {

    /**
     * @param failures empty if the run has passed
     * @param trace equal for two runs in which the same has happened
     */
    record Result(List<String> failures, long trace, Duration virtualTime, int faults, Set<RarePath> reached) {}

    private static final int ROUNDS = 3;
    /** One of so many runs ends with a round of FLUSHALL. */
    private static final int FLUSH_ODDS = 5;

    private static final int MAX_OVERLAPPING = 3;
    private static final int MAX_OFFSET_MS = 4_000;

    private final Setup setup;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final List<String> failures = new ArrayList<>();
    private final Set<RarePath> reached = EnumSet.noneOf(RarePath.class);
    private int faults;

    private SeedRun(Setup setup, Simulation simulation) {
        this.setup = setup;
        this.simulation = simulation;
        this.random = simulation.scheduler().random().split();
    }

    /**
     * @param hooks for all nodes; tests plant bugs with them
     * @param reader gets the lines of the timeline
     */
    static Result of(Setup setup, TestHooks hooks, Consumer<String> reader) {
        Simulation simulation = new Simulation(setup.seed(), setup.conditions());
        SeedRun run = new SeedRun(setup, simulation);
        simulation.timeline().follow(reader.andThen(line -> run.note(path -> path.isInLog(line))));
        simulation.timeline().note(setup + (setup.evicts() ? ", at maxmemory" : "") + ", " + setup.directives());
        simulation.timeline().note(setup.conditions().toString());
        try (simulation) {
            run.run(hooks);
        } catch (RuntimeException | AssertionError e) {
            run.failures.add(describe(e));
        }
        return new Result(run.failures, simulation.scheduler().trace(), simulation.now(), run.faults, run.reached);
    }

    private static String describe(Throwable failure) {
        StringWriter text = new StringWriter();
        boolean isExplained = failure instanceof SimulationFailure;
        text.append(isExplained ? failure.getMessage() + "\n" : "");
        Throwable shown = isExplained ? failure.getCause() : failure;
        if (shown != null) {
            shown.printStackTrace(new PrintWriter(text));
        }
        return text.toString().strip();
    }

    private void run(TestHooks hooks) {
        Settings.Builder builder = Settings.builder(setup.seed(), setup.form(), setup.mode());
        Settings settings = (setup.evicts() ? builder.evicting() : builder).build();
        SimulatedCluster cluster =
                new SimulatedCluster(simulation, setup.form(), setup.mode(), setup.nodes(), directives(settings));
        cluster.hooks(hooks);
        cluster.machines().forEach(Machine::start);
        if (setup.switches()) {
            playSwitches(cluster);
        } else {
            playFaults(cluster, settings);
        }
        boolean neverMerges = setup.form() != Form.SHARDED || setup.mode() == Mode.RAFT;
        cluster.machines().forEach(machine -> failures.addAll(BackupCheck.flawsOn(machine, neverMerges)));
    }

    private void playSwitches(SimulatedCluster cluster) {
        ClusterView view = new ClusterView(cluster, simulation.runtime(), setup.form(), setup.mode());
        SwitchRounds rounds = new SwitchRounds(simulation, cluster.machines(), view, random.split());
        failures.addAll(rounds.play());
        faults = rounds.delays();
        readCounters(view);
    }

    private void playFaults(SimulatedCluster cluster, Settings settings) {
        try (ClusterChecks checks = ClusterChecks.start(cluster, simulation.runtime(), settings)) {
            FaultInjector injector = new FaultInjector(simulation, cluster, checks.faults(), random.split());
            injector.healed(anyPrimary(cluster, checks));
            playRounds(ROUNDS, cluster, injector, checks);
            if (isClean(checks) && random.nextInt(FLUSH_ODDS) == 0) {
                simulation.timeline().note("from now on, the only client is the one that sends FLUSHALL");
                checks.startFlushes();
                playRounds(1, cluster, injector, checks);
            }
            failures.addAll(checks.violations());
        }
    }

    private List<String> directives(Settings settings) {
        List<String> directives = new ArrayList<>(setup.directives());
        List<String> options = settings.directives();
        for (int i = 0; i < options.size(); i += 2) {
            directives.add(options.get(i).substring("--".length()) + " " + options.get(i + 1));
        }
        return directives;
    }

    private boolean isClean(ClusterChecks checks) {
        return failures.isEmpty() && checks.violations().isEmpty();
    }

    private Machine anyPrimary(SimulatedCluster cluster, ClusterChecks checks) {
        List<List<Integer>> owners = checks.view().owners();
        return cluster.machines().get(owners.get(random.nextInt(owners.size())).get(0));
    }

    private void playRounds(int rounds, SimulatedCluster cluster, FaultInjector injector, ClusterChecks checks) {
        for (int round = 0; round < rounds && isClean(checks); round++) {
            causeFaults(injector);
            if (checks.awaitWhole()) {
                injector.healed(anyPrimary(cluster, checks));
                simulation.timeline().note("the cluster is whole");
                checks.check();
            }
            injector.endedByThemselves().forEach(each -> failures.add(each + " has ended by itself: " + each.exit()));
            readCounters(checks.view());
        }
        checks.finish();
    }

    private void readCounters(ClusterView cluster) {
        for (int place : cluster.members()) {
            cluster.ask(place, "INFO", "everything")
                    .asText()
                    .lines()
                    .forEach(line -> note(path -> path.isInInfo(line)));
        }
    }

    private void note(Predicate<RarePath> hasRun) {
        Stream.of(RarePath.values()).filter(hasRun).forEach(reached::add);
    }

    private void causeFaults(FaultInjector injector) {
        List<Worker> tasks = new ArrayList<>();
        for (int count = random.nextInt(1, MAX_OVERLAPPING + 1); count > 0; count--) {
            FaultKind kind = setup.faults().get(random.nextInt(setup.faults().size()));
            Duration offset = Duration.ofMillis(random.nextInt(MAX_OFFSET_MS));
            faults++;
            tasks.add(simulation.runtime().spawn("fault", () -> {
                simulation.sleep(offset);
                injector.inject(kind);
            }));
        }
        tasks.forEach(task -> task.awaitEnd(Waits.FOREVER));
    }
}
