package dev.rondo.compat.chaos.fault;

import java.time.Duration;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;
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
    private final LongPredicate areSlotsServedSince;
    private final FaultKind kind;
    private final int times;
    private final Duration freeze;
    private final SplittableRandom random;
    private int number;

    /**
     * Prepares the faults.
     *
     * @param areSlotsServedSince whether all slots accepted writes that began after a time, as {@link System#nanoTime}
     * @param kind {@code KILL}, {@code KILL_CUT_OFF}, {@code KILL_ALL}, {@code HANG} or {@code ISOLATE}
     * @param freeze duration of {@code HANG} and {@code ISOLATE}
     */
    public Repetition(
            ChaosCluster cluster,
            LongPredicate areSlotsServedSince,
            FaultKind kind,
            int times,
            Duration freeze,
            long seed) {
        this.cluster = cluster;
        this.areSlotsServedSince = areSlotsServedSince;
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
    public @Nullable Fault next() {
        return number == times ? null : new Fault(++number, kind, System.nanoTime());
    }

    @Override
    public void run(Fault fault) {
        int victim = cluster.isReplicated()
                ? cluster.owners().get(0).get(0)
                : cluster.members().get(random.nextInt(cluster.members().size()));
        if (kind == FaultKind.KILL) {
            fault.strikes(Set.of(victim), "node " + victim);
            cluster.kill(victim);
            awaitAcceptedWrites(fault);
            cluster.restart(victim);
        } else if (kind == FaultKind.KILL_CUT_OFF) {
            Scheduler.killCutOff(cluster, fault, victim);
            awaitAcceptedWrites(fault);
            cluster.restart(victim);
        } else if (kind == FaultKind.KILL_ALL) {
            cluster.restart(Scheduler.killAll(cluster, fault));
            awaitAcceptedWrites(fault);
        } else if (kind == FaultKind.ISOLATE) {
            fault.strikes(Set.copyOf(cluster.members()), "node " + victim + " for " + freeze.toMillis() + " ms");
            Scheduler.cutOff(cluster, victim);
            awaitEndOf(fault);
            cluster.network().heal();
            awaitAcceptedWrites(fault);
        } else {
            fault.strikes(Set.of(victim), "node " + victim + " for " + freeze.toMillis() + " ms");
            cluster.pause(victim);
            fault.stopsVictims();
            awaitEndOf(fault);
            cluster.resume(victim);
            awaitAcceptedWrites(fault);
        }
    }

    private void awaitEndOf(Fault fault) {
        Awaitility.await()
                .atMost(freeze.plus(PATIENCE))
                .pollInterval(POLL)
                .until(() -> System.nanoTime() - fault.beginNs() >= freeze.toNanos());
        fault.ends(System.nanoTime());
    }

    private void awaitAcceptedWrites(Fault fault) {
        try {
            Awaitility.await()
                    .atMost(PATIENCE)
                    .pollInterval(POLL)
                    .until(() -> areSlotsServedSince.test(fault.struckNs()));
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
