package dev.rondo.compat.chaos.fault;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Chooses faults by the seed and causes them, one after another. Each fault begins in a whole cluster, so that no two
 * faults together can kill all owners of a slot. For one thread.
 */
public final class Scheduler implements Agenda {
    private static final int MIN_RING = 4; // three nodes in a ring all reach each other
    private static final long UNNOTICED_MS = 700;
    private static final Duration CALM = Duration.ofSeconds(3);

    private final ChaosCluster cluster;
    private final Network network;
    private final Set<FaultKind> kinds;
    private final int maxFaults;
    private final int usualNodes;
    private final int leastNodes;
    private final Duration wholeTimeout;
    private final SplittableRandom random;
    private int number;
    /** Time until which versions may be ahead of all clocks, after the jump of a clock. */
    private long versionsAheadUntilNs = System.nanoTime();

    /**
     * Prepares a cluster's faults.
     *
     * @param kinds the kinds of faults to choose from
     * @param maxFaults the agenda ends after this number of faults
     * @param usualNodes number of nodes at the start; at times the cluster has one more or one less
     * @param wholeTimeout maximum time for the cluster to become whole after each step of a rolling restart
     */
    public Scheduler(
            ChaosCluster cluster,
            Set<FaultKind> kinds,
            int maxFaults,
            int usualNodes,
            int leastNodes,
            Duration wholeTimeout,
            long seed) {
        this.cluster = cluster;
        this.network = cluster.network();
        this.kinds = kinds;
        this.maxFaults = maxFaults;
        this.wholeTimeout = wholeTimeout;
        this.usualNodes = usualNodes;
        this.leastNodes = leastNodes;
        this.random = new SplittableRandom(seed);
    }

    @Override
    public long pauseMs() {
        return 500L + random.nextInt(2000);
    }

    @Override
    public Duration calm() {
        return CALM;
    }

    /** Chooses one of the faults that are possible now. */
    @Override
    public @Nullable Fault next() {
        if (number == maxFaults) {
            return null;
        }
        List<FaultKind> possible = new ArrayList<>();
        for (FaultKind kind : FaultKind.values()) {
            if (kinds.contains(kind) && isPossible(kind)) {
                possible.add(kind);
            }
        }
        if (possible.isEmpty()) {
            throw new IllegalStateException("none of the faults " + kinds + " is possible with " + cluster.members());
        }
        return new Fault(++number, possible.get(random.nextInt(possible.size())), System.nanoTime());
    }

    private boolean isPossible(FaultKind kind) {
        int nodes = cluster.members().size();
        return switch (kind) {
            case JOIN, KILL_WHILE_JOINING -> nodes < cluster.places() && nodes <= usualNodes;
            case LEAVE -> nodes > leastNodes;
            case RING -> nodes >= MIN_RING;
            default -> true;
        };
    }

    @Override
    public void run(Fault fault) {
        switch (fault.kind()) {
            case KILL -> killAndRestart(fault);
            case LATE_RETURN -> lateReturn(fault);
            case KILL_CUT_OFF -> {
                int victim = anyMember();
                killCutOff(cluster, fault, victim);
                pause(200, 5000);
                cluster.restart(victim);
            }
            case KILL_ALL -> {
                List<Integer> victims = killAll(cluster, fault);
                pause(0, 2000);
                cluster.restart(victims);
            }
            case POWER_CUT -> {
                List<Integer> victims = killAll(cluster, fault);
                victims.forEach(cluster::cutPower);
                pause(0, 2000);
                cluster.restart(victims);
            }
            case FULL_DISK -> {
                int victim = anyMember();
                fault.strikes(Set.of(victim), "node " + victim);
                cluster.fillDisk(victim);
                pause(1000, 5000);
                cluster.freeDisk(victim);
                long freedNs = System.nanoTime();
                pause(2000); // The node may be stopping after a failed write.
                if (cluster.hasEnded(victim)) {
                    cluster.restart(victim);
                } else {
                    fault.ends(freedNs);
                }
            }
            case KILL_WHILE_JOINING -> killWhileJoining(fault);
            case HANG -> freeze(fault, 1000, 10_000);
            case PAUSE -> freeze(fault, 500, 950);
            case STOP -> {
                int victim = anyMember();
                fault.strikes(Set.of(victim), "node " + victim);
                cluster.stop(victim);
                pause(0, 3000);
                cluster.restart(victim);
            }
            case ROLLING_RESTART -> rollingRestart(fault);
            case JOIN -> {
                int place = freePlace();
                fault.strikes(Set.of(), "node " + place);
                cluster.launchNew(place);
                cluster.awaitPong(place);
            }
            case LEAVE -> {
                int victim = anyMember();
                fault.strikes(Set.of(victim), "node " + victim);
                cluster.leave(victim);
            }
            case CLOCK_JUMP -> clockJump(fault);
            case ISOLATE, HALVES, BRIDGE, RING, ONE_WAY -> split(fault);
        }
    }

    /** A node of a replicated server can also return at once, and without the writes that it had not synced. */
    private void killAndRestart(Fault fault) {
        boolean isQuick = cluster.isReplicated() && random.nextBoolean();
        boolean losesPower = cluster.isReplicated() && random.nextBoolean() && cluster.hasDisks();
        int victim = kill(fault, (losesPower ? ", with a power cut" : "") + (isQuick ? ", restarted at once" : ""));
        if (losesPower) {
            cluster.cutPower(victim);
        }
        if (!isQuick) {
            pause(200, 5000);
        }
        cluster.restart(victim);
    }

    private void lateReturn(Fault fault) {
        String usual = cluster.configure("away-timeout", "3");
        int victim = kill(fault, "");
        pause(1000, 8000);
        cluster.restart(victim);
        cluster.configure("away-timeout", usual);
    }

    private void freeze(Fault fault, long minMs, long maxMs) {
        int victim = anyMember();
        long durationMs = random.nextLong(minMs, maxMs);
        fault.strikes(Set.of(victim), "node " + victim + " for " + durationMs + " ms");
        cluster.pause(victim);
        fault.stopsVictims();
        pause(durationMs);
        fault.ends(System.nanoTime());
        cluster.resume(victim);
    }

    private void clockJump(Fault fault) {
        int victim = anyMember();
        long offsetMs = (100L + random.nextInt(30_000)) * (random.nextBoolean() ? 1 : -1);
        long durationMs = 1000L + random.nextInt(4000);
        fault.strikes(Set.of(victim), "node " + victim + " by " + offsetMs + " ms for " + durationMs + " ms");
        cluster.shiftClock(victim, offsetMs);
        pause(durationMs);
        cluster.shiftClock(victim, 0);
        long aheadNs = TimeUnit.MILLISECONDS.toNanos(Math.max(0, offsetMs));
        versionsAheadUntilNs = Math.max(versionsAheadUntilNs, System.nanoTime() + aheadNs);
    }

    private int kill(Fault fault, String words) {
        int victim = anyMember();
        fault.strikes(Set.of(victim), "node " + victim + words);
        cluster.kill(victim);
        return victim;
    }

    /** Kills all nodes and returns their places. */
    static List<Integer> killAll(ChaosCluster cluster, Fault fault) {
        List<Integer> all = cluster.members();
        fault.strikes(Set.copyOf(all), "nodes " + all);
        all.forEach(cluster::kill);
        return all;
    }

    /**
     * Cuts a node off and then kills it. The other nodes do not notice the cut. Writes that the victim acknowledged
     * without a replica are certainly lost.
     */
    static void killCutOff(ChaosCluster cluster, Fault fault, int victim) {
        fault.strikes(Set.of(victim), "node " + victim + ", cut off for " + UNNOTICED_MS + " ms before");
        cutOff(cluster, victim);
        pause(UNNOTICED_MS);
        fault.stopsVictims();
        cluster.kill(victim);
        cluster.network().heal();
    }

    /** Cuts all links between this node and the others, in both directions. */
    static void cutOff(ChaosCluster cluster, int victim) {
        Set<Integer> others = without(cluster.members(), victim);
        cut(cluster.network(), Set.of(victim), others);
        cut(cluster.network(), others, Set.of(victim));
    }

    private void killWhileJoining(Fault fault) {
        int place = freePlace();
        cluster.launchNew(place);
        cluster.awaitPong(place);
        pause(0, 800);
        int victim = kill(fault, " while node " + place + " joins");
        pause(200, 4000);
        cluster.restart(victim);
    }

    private void rollingRestart(Fault fault) {
        List<Integer> all = cluster.members();
        fault.strikes(Set.copyOf(all), "nodes " + all);
        for (int place : all) {
            cluster.stop(place);
            cluster.restart(place);
            String flaw = cluster.awaitWhole(wholeTimeout, CALM);
            if (flaw != null) {
                throw new IllegalStateException("not whole after the restart of node " + place + ": " + flaw);
            }
        }
    }

    private void split(Fault fault) {
        List<Integer> members = shuffledMembers();
        if (cluster.isReplicated()) {
            Collections.swap(members, 0, members.indexOf(anyMember()));
        }
        int victim = members.get(0);
        int half = members.size() / 2;
        Set<Integer> one = new HashSet<>(members.subList(0, half));
        Set<Integer> other = new HashSet<>(members.subList(half, members.size()));
        long durationMs = 1000L + random.nextInt(10_000);
        String words =
                switch (fault.kind()) {
                    case HALVES -> one + " from " + other;
                    case BRIDGE -> {
                        other.remove(members.get(half));
                        yield one + " from " + other + ", with node " + members.get(half) + " between";
                    }
                    case RING -> members.toString();
                    default -> "node " + victim;
                };
        fault.strikes(Set.copyOf(members), words + " for " + durationMs + " ms");
        fault.noteClocks(System.nanoTime() < versionsAheadUntilNs);
        switch (fault.kind()) {
            case ISOLATE -> cutOff(cluster, victim);
            case ONE_WAY -> cut(network, Set.of(victim), without(members, victim));
            case RING -> cutToRing(members);
            default -> {
                cut(network, one, other);
                cut(network, other, one);
            }
        }
        pause(durationMs);
        fault.ends(System.nanoTime());
        network.heal();
    }

    /** Cuts all links except those between neighbours in this list, of which the first and the last are neighbours. */
    private void cutToRing(List<Integer> members) {
        int size = members.size();
        for (int i = 0; i < size; i++) {
            Set<Integer> others = new HashSet<>(members);
            others.removeAll(Set.of(members.get(i), members.get((i + 1) % size), members.get((i + size - 1) % size)));
            cut(network, Set.of(members.get(i)), others);
        }
    }

    private static void cut(Network network, Set<Integer> from, Set<Integer> to) {
        from.forEach(each -> to.forEach(other -> network.cut(each, other)));
    }

    private static Set<Integer> without(List<Integer> members, int one) {
        return members.stream().filter(each -> each != one).collect(Collectors.toSet());
    }

    /** In a replicated server, most faults hit the primary. */
    private int anyMember() {
        if (cluster.isReplicated() && random.nextBoolean()) {
            return cluster.owners().get(0).get(0);
        }
        return cluster.members().get(random.nextInt(cluster.members().size()));
    }

    private List<Integer> shuffledMembers() {
        List<Integer> members = new ArrayList<>(cluster.members());
        for (int i = members.size() - 1; i > 0; i--) {
            int j = random.nextInt(i + 1);
            int kept = members.get(i);
            members.set(i, members.get(j));
            members.set(j, kept);
        }
        return members;
    }

    private int freePlace() {
        int place = 0;
        while (cluster.members().contains(place)) {
            place++;
        }
        return place;
    }

    private void pause(int minMs, int maxMs) {
        pause(minMs + random.nextInt(maxMs - minMs));
    }

    private static void pause(long ms) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        for (long left = deadlineNs - System.nanoTime(); left > 0; left = deadlineNs - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
