package dev.rondo.compat.chaos.fault;

import dev.rondo.compat.checks.ClusterChecks;
import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.fault.Faults;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the same fault: one or all nodes are killed, or a node is frozen or cut off for a fixed time. A fault ends
 * when every slot that a probe writes to accepts writes again. For one thread.
 */
public final class Repetition implements Agenda {
    private static final long PAUSE_MS = 500;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(50);

    private final ChaosCluster cluster;
    private final ClusterChecks checks;
    private final FaultKind kind;
    private final int times;
    private final Duration freeze;
    private final SplittableRandom random;
    private int number;

    /**
     * Prepares the faults.
     *
     * @param kind {@code KILL}, {@code KILL_CUT_OFF}, {@code KILL_ALL}, {@code HANG} or {@code ISOLATE}
     * @param freeze duration of {@code HANG} and {@code ISOLATE}
     */
    public Repetition(
            ChaosCluster cluster, ClusterChecks checks, FaultKind kind, int times, Duration freeze, long seed) {
        this.cluster = cluster;
        this.checks = checks;
        this.kind = kind;
        this.times = times;
        this.freeze = freeze;
        this.random = new SplittableRandom(seed);
    }

    @Override
    public long pauseMs() {
        return PAUSE_MS;
    }

    @Override
    public @Nullable FaultKind next() {
        return number++ < times ? kind : null;
    }

    @Override
    public void run(FaultKind next) {
        int victim = cluster.isReplicated()
                ? cluster.owners().get(0).get(0)
                : cluster.members().get(random.nextInt(cluster.members().size()));
        Faults faults = checks.faults();
        String lasting = "node " + victim + " for " + freeze.toMillis() + " ms";
        switch (next) {
            case KILL -> {
                awaitAcceptedWrites(Scheduler.kill(cluster, faults, next, victim, ""));
                cluster.restart(victim);
            }
            case KILL_CUT_OFF -> {
                awaitAcceptedWrites(Scheduler.killCutOff(cluster, faults, victim));
                cluster.restart(victim);
            }
            case KILL_ALL -> {
                Fault fault = Scheduler.killAll(cluster, faults, next);
                cluster.restart(List.copyOf(fault.victims()));
                awaitAcceptedWrites(fault);
            }
            case ISOLATE -> {
                Fault fault = faults.begin(next, Set.of(victim), 0, lasting);
                Scheduler.cutOff(cluster, victim);
                awaitEndOf(fault);
                cluster.network().heal();
                awaitAcceptedWrites(fault);
            }
            case HANG -> {
                Fault fault = faults.begin(next, Set.of(victim), 0, lasting);
                cluster.pause(victim);
                fault.strike();
                awaitEndOf(fault);
                cluster.resume(victim);
                awaitAcceptedWrites(fault);
            }
            default -> throw new IllegalArgumentException(next + " can't be repeated");
        }
    }

    private void awaitEndOf(Fault fault) {
        Awaitility.await()
                .atMost(freeze.plus(PATIENCE))
                .pollInterval(POLL)
                .until(() -> System.nanoTime() - fault.beginNs() >= freeze.toNanos());
        fault.end();
    }

    private void awaitAcceptedWrites(Fault fault) {
        try {
            Awaitility.await()
                    .atMost(PATIENCE)
                    .pollInterval(POLL)
                    .until(() -> checks.probes().areServedSince(fault.struckNs()));
        } catch (ConditionTimeoutException e) {
            throw new IllegalStateException("not every slot takes writes again within " + PATIENCE, e);
        }
    }

    /**
     * The cluster notices a crash at once. A node that was frozen or isolated finds out seconds later what it has
     * missed.
     */
    @Override
    public Duration calm() {
        return kind == FaultKind.HANG || kind == FaultKind.ISOLATE ? Duration.ofSeconds(3) : Duration.ofMillis(500);
    }
}
