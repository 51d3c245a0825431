package dev.rondo.compat.checks;

import dev.rondo.compat.checks.Violation.What;
import dev.rondo.compat.checks.cluster.ClusterUnderTest;
import dev.rondo.compat.checks.cluster.ClusterView;
import dev.rondo.compat.checks.cluster.Durability;
import dev.rondo.compat.checks.cluster.KeyCopies;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Polling;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.fault.Faults;
import dev.rondo.compat.checks.promise.Excuses;
import dev.rondo.runtime.NodeRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Puts a cluster under load, and checks that it keeps its promises. The caller causes the faults:
 *
 * <pre>{@code
 * try (ClusterChecks checks = ClusterChecks.start(cluster, runtime, settings)) {
 *     Fault fault = checks.faults().begin(FaultKind.KILL, Set.of(1));
 *     kill(1);
 *     restart(1);
 *     fault.end();
 *     checks.finish();
 *     assertEquals(List.of(), checks.violations());
 * }
 * }</pre>
 *
 * <p>For one thread at a time, except for {@link #faults} and {@link #view}, which are thread-safe.
 */
public final class ClusterChecks implements AutoCloseable {
    /** How long the cluster must usually stay whole, because some faults are noticed late. */
    private static final Duration CALM = Duration.ofSeconds(3);
    /** With a Raft log, the maximum time from the end of a fault until every slot accepts writes again. */
    private static final Duration SERVICE_RESUMES = Duration.ofSeconds(10);

    private static final Duration LOOK = Duration.ofMillis(200);
    private static final Duration LOOK_IF_LIGHT = Duration.ofMillis(500);

    private final Settings settings;
    private final ClusterView cluster;
    private final SplittableRandom random;
    private final Faults faults;
    private final History history;
    private final Recording recording = new Recording();
    private final Verdict verdict = new Verdict();
    private final Excuses excuses;
    private final Checker checker;
    private final Clients clients;
    private final Probes probes;
    private final @Nullable HealthCheck health;
    private final int nodes;
    private final long startNs;
    private Stage stage = Stage.LOAD;
    private Scenarios scenarios;
    private Workload workload;
    private boolean hasFailedToHeal;
    /** The faults that the probes have seen. */
    private List<Fault> probed = List.of();

    private enum Stage {
        LOAD,
        FLUSHES,
        FINISHED
    }

    private ClusterChecks(ClusterView cluster, Settings settings) {
        this.settings = settings;
        this.cluster = cluster;
        this.random = new SplittableRandom(settings.seed());
        this.nodes = cluster.members().size();
        this.startNs = cluster.runtime().nanoTime();
        // In mode raft, the roles of the victims excuse nothing.
        this.faults = new Faults(
                cluster.runtime(),
                cluster::members,
                settings.mode() == Mode.RAFT ? place -> null : cluster::holdingsOf);
        Durability durability = cluster.durability();
        this.excuses = new Excuses(settings.form(), settings.mode(), durability, settings.lossWindow(), faults);
        this.history = new History(cluster.runtime(), faults);
        this.checker = new Checker(history, excuses, verdict);
        this.clients = new Clients(settings, cluster, history, recording, random.split());
        this.probes = clients.probes();
        this.health = settings.asksHealthPages()
                ? new HealthCheck(settings, cluster, faults, durability.replicas(), random.split())
                : null;
        this.scenarios = Scenarios.concurrent(settings, cluster, excuses, verdict, random.split());
        this.workload = Workload.start(cluster.runtime(), allClients(clients, scenarios, probes, health, settings));
    }

    private static List<Workload.Client> allClients(
            Clients clients, Scenarios scenarios, Probes probes, @Nullable HealthCheck health, Settings settings) {
        List<Workload.Client> all = new ArrayList<>(clients.playing(scenarios.clients()));
        for (int i = 0; i < settings.clients(); i++) {
            all.add(clients.plain());
        }
        probes.logs().forEach(register -> all.add(clients.probe(register)));
        if (health != null) {
            all.add(new Workload.Client("health", () -> {}, health::step, HealthCheck.INTERVAL::toNanos, () -> {}));
        }
        return all;
    }

    /**
     * Waits until the cluster has formed, and starts the load. Returns when each client has done its first requests.
     * The nodes must have the {@linkplain Settings#directives directives} of the settings, and no keys of an earlier
     * run.
     *
     * @param runtime gives the clients their time and threads; no fault may touch it
     * @throws IllegalStateException if the cluster does not become whole
     */
    public static ClusterChecks start(ClusterUnderTest cluster, NodeRuntime runtime, Settings settings) {
        ClusterView view = new ClusterView(cluster, runtime, settings.form(), settings.mode());
        String flaw = view.awaitWhole(settings.wholeTimeout(), Duration.ZERO);
        if (flaw != null) {
            throw new IllegalStateException("the cluster does not form: " + flaw);
        }
        return new ClusterChecks(view, settings);
    }

    /** Where the caller notes each fault. */
    public Faults faults() {
        return faults;
    }

    /** Tells who owns which slot, for instance to choose a victim. */
    public ClusterView view() {
        return cluster;
    }

    /** The clients that show when slots accept writes. */
    public Probes probes() {
        return probes;
    }

    /** Returns when no request is in progress. The clients rest until {@link #resume}. */
    public void pause() {
        workload.pause();
    }

    public void resume() {
        workload.resume();
    }

    /** Like {@link #awaitWhole(Duration)}, for three seconds. */
    public boolean awaitWhole() {
        return awaitWhole(CALM);
    }

    /**
     * Waits until the cluster is whole and serves. Then the faults that had ended before this call are repaired, and
     * excuse nothing that comes later.
     *
     * @param lasting how long the cluster must stay whole
     * @return false if it does not within its timeout; that is a violation
     */
    public boolean awaitWhole(Duration lasting) {
        long calledNs = cluster.runtime().nanoTime();
        Duration look = settings.isLight() ? LOOK_IF_LIGHT : LOOK;
        String flaw = cluster.awaitWhole(settings.wholeTimeout(), lasting, look);
        if (flaw != null) {
            cannotHeal(flaw);
            return false;
        }
        faults.repair(calledNs);
        if (stage == Stage.LOAD && workload.isRunning()) { // the probes tell at the end how long this has taken
            new Polling(cluster.runtime(), look)
                    .awaitNone(() -> probes.areServedSince(calledNs) ? null : "not served", serviceBound());
        }
        return true;
    }

    /** Adds the violation that the cluster did not become whole. No later check reads from the nodes. */
    public void cannotHeal(String flaw) {
        hasFailedToHeal = true;
        verdict.violation(Violation.ofCluster(What.NOT_WHOLE, faults.last(), flaw));
    }

    /** Without a Raft log, the sides of a split may take long to merge. */
    private Duration serviceBound() {
        return settings.form().hasRaftLog(settings.mode()) ? SERVICE_RESUMES : settings.wholeTimeout();
    }

    /**
     * Compares all that the clients have seen with the data on all copies. The clients rest meanwhile. The cluster must
     * be {@linkplain #awaitWhole whole}, and no fault may begin.
     */
    public void check() {
        boolean wasRunning = workload.isRunning();
        workload.pause();
        workload.takeAccidents().forEach(verdict::clientFailed);
        if (!hasFailedToHeal) {
            checkNodes();
        }
        if (wasRunning) {
            workload.resume();
        }
    }

    private void checkNodes() {
        if (stage == Stage.LOAD) {
            checker.check(new KeyCopies(cluster, settings.copyPatience())::read);
        }
        String difference = cluster.differenceOfCopies(settings.copyPatience());
        if (difference != null) {
            verdict.violation(Violation.ofCluster(What.DIVERGED, faults.last(), difference));
        }
        scenarios.check(faults.last());
        if (health != null) {
            health.check().forEach(lie -> verdict.violation(Violation.ofCluster(What.WRONG_PROBE, faults.last(), lie)));
        }
    }

    /**
     * Waits until the cluster is whole, ends the load, and runs all checks, also those of the whole history. All faults
     * must have ended.
     */
    public void finish() {
        if (!hasFailedToHeal && !faults.unrepaired().isEmpty()) {
            awaitWhole();
        }
        workload.close();
        check();
        scenarios.conclude();
        if (stage == Stage.LOAD) {
            probed = faults.all();
            judge();
        }
        stage = Stage.FINISHED;
    }

    private void judge() {
        Judge judge = new Judge(recording, verdict);
        judge.checkService(probed, probes, serviceBound());
        if (settings.mode() != Mode.RAFT) {
            return;
        }
        if (!hasFailedToHeal) {
            try (RecordingClient reader = clients.recording(Port.MAIN)) {
                judge.readAll(reader, cluster.runtime(), settings.wholeTimeout());
            }
        }
        judge.checkHistory();
    }

    /**
     * Starts a second load after {@link #finish}: one client that sends FLUSHALL, which would have hidden lost writes.
     * Faults and checks go on as before, until the next {@link #finish}.
     */
    public void startFlushes() {
        if (stage != Stage.FINISHED) {
            throw new IllegalStateException("the other clients still run");
        }
        stage = Stage.FLUSHES;
        scenarios.close();
        scenarios = Scenarios.flushing(settings, cluster, excuses, verdict, random.split());
        workload = Workload.start(cluster.runtime(), clients.playing(scenarios.clients()));
    }

    /** Describes all violations so far. Similar ones share an entry. */
    public List<String> violations() {
        return verdict.violations();
    }

    /** All results so far. The caller may add violations of its own. */
    public Verdict verdict() {
        return verdict;
    }

    /** The number of requests that got an error with this code, such as {@code OOM}. */
    public long errors(String code) {
        return history.count(code);
    }

    /** The figures and violations of the run, after {@link #finish}. */
    public Report report() {
        long durationMs = (cluster.runtime().nanoTime() - startNs) / 1_000_000;
        return new Report(settings, nodes, durationMs, history, probed, verdict, probes);
    }

    /** Ends the load without any check. */
    @Override
    public void close() {
        workload.close();
        scenarios.close();
    }
}
