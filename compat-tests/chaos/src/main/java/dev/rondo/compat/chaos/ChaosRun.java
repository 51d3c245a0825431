package dev.rondo.compat.chaos;

import dev.rondo.compat.chaos.check.Checker;
import dev.rondo.compat.chaos.check.History;
import dev.rondo.compat.chaos.check.Judge;
import dev.rondo.compat.chaos.check.Probes;
import dev.rondo.compat.chaos.check.Recording;
import dev.rondo.compat.chaos.check.RecordingClient;
import dev.rondo.compat.chaos.check.Report;
import dev.rondo.compat.chaos.check.Scenarios;
import dev.rondo.compat.chaos.check.Settings;
import dev.rondo.compat.chaos.check.Verdict;
import dev.rondo.compat.chaos.check.Workload;
import dev.rondo.compat.chaos.fault.Agenda;
import dev.rondo.compat.chaos.fault.ChaosCluster;
import dev.rondo.compat.chaos.fault.Fault;
import dev.rondo.compat.chaos.fault.LoopDisk;
import dev.rondo.compat.chaos.fault.Network;
import dev.rondo.compat.chaos.fault.Port;
import dev.rondo.compat.chaos.fault.Scheduler;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One run: a cluster under load, a sequence of faults, and a check after each fault. The run ends when its time is
 * over, when there are no more faults, or when the cluster does not become whole after a fault. The client that sends
 * FLUSHALL has a phase of its own at the end, when all other keys are checked. For one thread.
 */
final class ChaosRun {
    private static final long WARM_UP_MS = 2000;
    private static final Duration FORMED = Duration.ofSeconds(2);

    private final Settings settings;
    private final Network network;
    private final IntFunction<List<String>> commandLine;
    private final Plan plan;
    private final PrintStream out;
    private final List<LoopDisk> disks;
    private final History history = new History();
    private final Recording recording = new Recording();
    private final List<Fault> faults = new ArrayList<>();

    /**
     * A part of the run with the same clients.
     *
     * @param checkKeys checks the keys of the workers and the probes
     * @param untilMs no fault begins later than this after the start of the phase
     */
    private record Phase(Workload workload, Scenarios scenarios, Runnable checkKeys, long untilMs) {}

    /** Creates the agenda of a run, after the cluster has formed. */
    interface Plan {
        Agenda agenda(ChaosCluster cluster, Probes probes);

        /** Lets the seed choose among the faults of these settings. */
        static Plan scheduled(Settings settings) {
            return scheduled(settings, Integer.MAX_VALUE);
        }

        /** Like {@link #scheduled(Settings)}, with a maximum number of faults. */
        static Plan scheduled(Settings settings, int maxFaults) {
            return (cluster, probes) -> new Scheduler(
                    cluster,
                    settings.faults(),
                    maxFaults,
                    settings.nodes(),
                    settings.leastNodes(),
                    settings.wholeTimeout(),
                    settings.seed());
        }
    }

    /**
     * Prepares a run.
     *
     * @param network must have one place more than there are nodes at the start
     * @param commandLine returns the beginning of the command line for the node at a place
     * @param plan decides which faults happen
     */
    ChaosRun(Settings settings, Network network, IntFunction<List<String>> commandLine, Plan plan, PrintStream out) {
        this(settings, network, commandLine, plan, out, List.of());
    }

    /** Like the other constructor, with a disk for each place of the network, or none. */
    ChaosRun(
            Settings settings,
            Network network,
            IntFunction<List<String>> commandLine,
            Plan plan,
            PrintStream out,
            List<LoopDisk> disks) {
        this.settings = settings;
        this.network = network;
        this.commandLine = commandLine;
        this.plan = plan;
        this.out = out;
        this.disks = disks;
    }

    /** Runs to the end and returns the results. */
    Report run() throws IOException {
        List<String> directives = new ArrayList<>(settings.directives());
        if (!settings.mode().equals("async")) {
            directives.addAll(List.of("--commit-mode", settings.mode()));
        }
        if (settings.isCrossSlot() && !settings.isReplicated()) {
            directives.addAll(List.of("--cross-slot-transactions", "yes"));
        }
        ChaosCluster cluster = new ChaosCluster(
                network,
                settings.nodes() + 1,
                Files.createTempDirectory("rondo-chaos-"),
                commandLine,
                directives,
                disks);
        Thread onExit = new Thread(cluster::killAll);
        Runtime.getRuntime().addShutdownHook(onExit);
        try {
            cluster.launchFounders(settings.nodes());
            IntStream.range(0, settings.nodes()).forEach(cluster::awaitPong);
            String flaw = cluster.awaitWhole(settings.wholeTimeout(), FORMED);
            if (flaw != null) {
                cluster.printThreads();
                out.printf("the output of the nodes is in %s%n", cluster.keepLogs());
                throw new IllegalStateException("the cluster does not form: " + flaw);
            }
            Report report = underLoad(cluster);
            if (!report.isClean() || report.hasErrors()) {
                out.printf("the output of the nodes is in %s%n", cluster.keepLogs());
            }
            return report;
        } finally {
            network.heal();
            cluster.close();
            Runtime.getRuntime().removeShutdownHook(onExit);
        }
    }

    private Report underLoad(ChaosCluster cluster) {
        Checker checker = new Checker(settings, cluster, history);
        Verdict verdict = checker.verdict();
        Ballast ballast = settings.fillPercent() == 0 ? null : Ballast.fill(cluster, settings.fillPercent());
        Runnable checkKeys = () -> {
            checker.check(faults);
            if (ballast != null) {
                ballast.check(history, verdict);
            }
        };
        Scenarios scenarios = Scenarios.concurrent(settings, cluster, verdict);
        Workload workload = new Workload(settings, cluster, history, recording, scenarios);
        Agenda agenda = plan.agenda(cluster, workload.probes());
        long startNs = System.nanoTime();
        long untilMs = settings.durationMs() - settings.flushingMs();
        boolean isWhole = runPhase(new Phase(workload, scenarios, checkKeys, untilMs), agenda, cluster, verdict);
        if (settings.isRaft() || settings.isReplicated()) {
            new Judge(recording, verdict).checkService(faults, workload.probes());
        }
        if (settings.isRaft()) {
            judge(cluster, verdict);
        }
        List<Fault> probed = List.copyOf(faults);
        if (isWhole && settings.flushingMs() > 0) {
            out.println("from now on, the only client is the one that sends FLUSHALL");
            Scenarios flushing = Scenarios.flushing(settings, cluster, verdict);
            runPhase(
                    new Phase(new Workload(flushing), flushing, () -> {}, settings.flushingMs()),
                    agenda,
                    cluster,
                    verdict);
        }
        return new Report(
                settings,
                network.cutting(),
                elapsedMs(startNs),
                history,
                probed,
                verdict,
                workload.probes(),
                cluster.complaints());
    }

    /** Returns whether the cluster is whole at the end. */
    private boolean runPhase(Phase phase, Agenda agenda, ChaosCluster cluster, Verdict verdict) {
        long startNs = System.nanoTime();
        try (Scenarios scenarios = phase.scenarios()) {
            String failure = null;
            try (Workload workload = phase.workload()) {
                workload.start();
                pause(WARM_UP_MS);
                check(cluster, phase, verdict);
                while (failure == null && elapsedMs(startNs) < phase.untilMs()) {
                    pause(agenda.pauseMs());
                    Fault fault = agenda.next();
                    if (fault == null) {
                        break;
                    }
                    failure = faultAndCheck(fault, agenda, cluster, phase, verdict);
                }
            }
            phase.workload().accidents().forEach(verdict::clientFailed);
            if (failure != null) {
                verdict.clusterNotWhole(faults.get(faults.size() - 1), failure);
                return false;
            }
            scenarios.check(faults);
            return true;
        }
    }

    private static long elapsedMs(long startNs) {
        return (System.nanoTime() - startNs) / 1_000_000;
    }

    private void judge(ChaosCluster cluster, Verdict verdict) {
        Judge judge = new Judge(recording, verdict);
        int number = settings.clients() + settings.probing().probes();
        SplittableRandom random = new SplittableRandom(settings.seed());
        try (RecordingClient reader =
                Workload.recordingClient(number, Port.MAIN, cluster, history, recording, random)) {
            judge.readAll(reader, settings.wholeTimeout());
        }
        judge.checkHistory();
    }

    /** Returns null, or why the run cannot continue. */
    private @Nullable String faultAndCheck(
            Fault fault, Agenda agenda, ChaosCluster cluster, Phase phase, Verdict verdict) {
        faults.add(fault);
        history.period(fault.kind().words());
        String flaw;
        try {
            agenda.run(fault);
            fault.ends(System.nanoTime());
            flaw = cluster.awaitWhole(settings.wholeTimeout(), agenda.calm());
        } catch (IllegalStateException e) {
            flaw = String.valueOf(e.getMessage());
        }
        if (flaw != null) {
            out.printf("%s: %s%n", fault, flaw);
            cluster.printThreads();
            return flaw;
        }
        fault.repaired(System.nanoTime());
        int before = verdict.violationCount();
        check(cluster, phase, verdict);
        history.period("no fault");
        out.printf(
                "%s: whole after %d ms, %d violations%n",
                fault, (fault.wholeNs() - fault.beginNs()) / 1_000_000, verdict.violationCount() - before);
        return null;
    }

    private void check(ChaosCluster cluster, Phase phase, Verdict verdict) {
        phase.workload().whileAllRest(() -> {
            phase.checkKeys().run();
            String difference = cluster.differenceOfCopies(settings.copyPatience());
            if (difference != null) {
                verdict.copiesDiffer(difference);
            }
            phase.scenarios().check(faults);
        });
    }

    private static void pause(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
