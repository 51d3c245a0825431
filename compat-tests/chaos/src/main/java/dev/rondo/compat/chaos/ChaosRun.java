package dev.rondo.compat.chaos;

import dev.rondo.compat.chaos.fault.Agenda;
import dev.rondo.compat.chaos.fault.ChaosCluster;
import dev.rondo.compat.chaos.fault.LoopDisk;
import dev.rondo.compat.chaos.fault.Network;
import dev.rondo.compat.chaos.fault.Repetition;
import dev.rondo.compat.chaos.fault.Scheduler;
import dev.rondo.compat.checks.ClusterChecks;
import dev.rondo.compat.checks.Report;
import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * One run: a cluster under load, a sequence of faults, and a check after each fault. The run ends when its time is
 * over, when there are no more faults, or when the cluster does not become whole after a fault. The client that sends
 * FLUSHALL has a phase of its own at the end, when all other keys are checked. For one thread.
 */
final class ChaosRun {
    private static final long WARM_UP_MS = 2000;
    private static final Duration FORMED = Duration.ofSeconds(2);

    private final ChaosSettings settings;
    private final Network network;
    private final IntFunction<List<String>> commandLine;
    private final Plan plan;
    private final PrintStream out;
    private final List<LoopDisk> disks;

    /** Creates the agenda of a run, after the cluster has formed. */
    interface Plan {
        Agenda agenda(ChaosCluster cluster, ClusterChecks checks);

        /** Lets the seed choose among the faults of these settings. */
        static Plan scheduled(ChaosSettings settings) {
            return scheduled(settings, Integer.MAX_VALUE);
        }

        /** Like {@link #scheduled(ChaosSettings)}, with a maximum number of faults. */
        static Plan scheduled(ChaosSettings settings, int maxFaults) {
            return (cluster, checks) -> new Scheduler(
                    cluster,
                    checks.faults(),
                    settings.faults(),
                    maxFaults,
                    settings.nodes(),
                    settings.leastNodes(),
                    settings.checks().wholeTimeout(),
                    settings.checks().seed());
        }

        /** Repeats one fault. See {@link Repetition}. */
        static Plan repeated(FaultKind kind, int times, Duration freeze, long seed) {
            return (cluster, checks) -> new Repetition(cluster, checks, kind, times, freeze, seed);
        }
    }

    /**
     * Prepares a run.
     *
     * @param network must have one place more than there are nodes at the start
     * @param commandLine returns the beginning of the command line for the node at a place
     * @param plan decides which faults happen
     */
    ChaosRun(
            ChaosSettings settings,
            Network network,
            IntFunction<List<String>> commandLine,
            Plan plan,
            PrintStream out) {
        this(settings, network, commandLine, plan, out, List.of());
    }

    /** Like the other constructor, with a disk for each place of the network, or none. */
    ChaosRun(
            ChaosSettings settings,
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
        List<String> directives = new ArrayList<>(settings.checks().directives());
        directives.addAll(settings.directives());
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
            found(cluster);
            Report report = underLoad(cluster);
            Map<String, Integer> complaints = cluster.complaints();
            complaints.forEach((words, count) -> out.printf("logged %d times: %s%n", count, words));
            if (!report.isClean()) {
                report.verdict().addClues(cluster.clues());
            } else if (complaints.keySet().stream().anyMatch(words -> words.startsWith("ERROR"))) {
                out.printf("the output of the nodes is in %s%n", cluster.keepLogs());
            }
            return report;
        } finally {
            network.heal();
            cluster.close();
            Runtime.getRuntime().removeShutdownHook(onExit);
        }
    }

    private void found(ChaosCluster cluster) {
        cluster.launchFounders(settings.nodes());
        try {
            IntStream.range(0, settings.nodes()).forEach(cluster::awaitPong);
        } catch (IllegalStateException e) {
            throw doesNotForm(cluster, String.valueOf(e.getMessage()));
        }
        String flaw = cluster.awaitWhole(settings.checks().wholeTimeout(), FORMED);
        if (flaw != null) {
            throw doesNotForm(cluster, flaw);
        }
    }

    /** The clues follow the first line of the flaw, since the rest can be a node's output. */
    private static IllegalStateException doesNotForm(ChaosCluster cluster, String flaw) {
        cluster.printThreads();
        List<String> lines =
                new ArrayList<>(("the cluster does not form: " + flaw).lines().toList());
        lines.addAll(1, cluster.clues());
        return new IllegalStateException(String.join("\n", lines));
    }

    private Report underLoad(ChaosCluster cluster) {
        out.printf("links are cut %s%n", network.cutting());
        Ballast ballast = settings.fillPercent() == 0 ? null : Ballast.fill(cluster, settings.fillPercent());
        try (ClusterChecks checks = ClusterChecks.start(cluster, NodeRuntime.system(), settings.checks())) {
            Agenda agenda = plan.agenda(cluster, checks);
            Runnable check = () -> {
                checks.pause();
                checks.check();
                if (ballast != null) {
                    ballast.check(checks);
                }
                checks.resume();
            };
            boolean isWhole = runPhase(settings.durationMs() - settings.flushingMs(), agenda, cluster, checks, check);
            if (isWhole && settings.flushingMs() > 0) {
                out.println("from now on, the only client is the one that sends FLUSHALL");
                checks.startFlushes();
                runPhase(settings.flushingMs(), agenda, cluster, checks, checks::check);
            }
            return checks.report();
        }
    }

    /**
     * Causes faults, with a check after each, and then ends the load. Returns whether the cluster is whole at the end.
     *
     * @param untilMs no fault begins later than this after the call
     */
    private boolean runPhase(long untilMs, Agenda agenda, ChaosCluster cluster, ClusterChecks checks, Runnable check) {
        long startNs = System.nanoTime();
        pause(WARM_UP_MS);
        check.run();
        boolean isWhole = true;
        while (isWhole && (System.nanoTime() - startNs) / 1_000_000 < untilMs) {
            pause(agenda.pauseMs());
            FaultKind kind = agenda.next();
            if (kind == null) {
                break;
            }
            isWhole = causeAndHeal(kind, agenda, checks);
            if (isWhole) {
                checkAfterFault(checks, check);
            } else {
                out.printf("%s: not whole%s%n", checks.faults().last(), cluster.endedNodes());
                cluster.printThreads();
            }
        }
        checks.finish();
        return isWhole;
    }

    private static boolean causeAndHeal(FaultKind kind, Agenda agenda, ClusterChecks checks) {
        try {
            agenda.run(kind);
        } catch (IllegalStateException e) {
            checks.cannotHeal(String.valueOf(e.getMessage()));
            return false;
        }
        checks.faults().unrepaired().forEach(Fault::end);
        return checks.awaitWhole(agenda.calm());
    }

    private void checkAfterFault(ClusterChecks checks, Runnable check) {
        List<Fault> faults = checks.faults().all();
        Fault fault = faults.getLast();
        int before = checks.verdict().violationCount();
        check.run();
        out.printf(
                "%s: whole after %d ms, %d violations%n",
                fault,
                (fault.wholeNs() - fault.beginNs()) / 1_000_000,
                checks.verdict().violationCount() - before);
    }

    private static void pause(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
