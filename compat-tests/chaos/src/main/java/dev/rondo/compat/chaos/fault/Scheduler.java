package dev.rondo.compat.chaos.fault;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.fault.Faults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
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
    /** The faults that need a file system of its own for each node. */
    public static final Set<FaultKind> OF_DISKS = Set.of(FaultKind.POWER_CUT, FaultKind.FULL_DISK);

    private static final Set<FaultKind> ONLY_SIMULATED = Set.of(
            FaultKind.LOST_DISK,
            FaultKind.SLOW_DISK,
            FaultKind.BACKUP,
            FaultKind.CUT_LINK,
            FaultKind.ONE_WAY_LINK,
            FaultKind.SLOW_LINK,
            FaultKind.LARGE_PACKETS_LOST);
    private static final int MIN_RING = 4; // three nodes in a ring all reach each other
    private static final long UNNOTICED_MS = 700;
    /** A node reads the offset of its clock from a file, within this time. */
    private static final long CLOCK_READ_MS = 500;

    private static final Duration CALM = Duration.ofSeconds(3);

    private final ChaosCluster cluster;
    private final Faults faults;
    private final Network network;
    private final Set<FaultKind> kinds;
    private final int maxFaults;
    private final int usualNodes;
    private final int leastNodes;
    private final Duration wholeTimeout;
    private final SplittableRandom random;
    private int number;

    /**
     * Prepares a cluster's faults.
     *
     * @param faults where each fault is noted
     * @param kinds the kinds of faults to choose from
     * @param maxFaults the agenda ends after this number of faults
     * @param usualNodes number of nodes at the start; at times the cluster has one more or one less
     * @param wholeTimeout maximum time for the cluster to become whole after each step of a rolling restart
     */
    public Scheduler(
            ChaosCluster cluster,
            Faults faults,
            Set<FaultKind> kinds,
            int maxFaults,
            int usualNodes,
            int leastNodes,
            Duration wholeTimeout,
            long seed) {
        this.cluster = cluster;
        this.faults = faults;
        this.network = cluster.network();
        this.kinds = kinds;
        this.maxFaults = maxFaults;
        this.wholeTimeout = wholeTimeout;
        this.usualNodes = usualNodes;
        this.leastNodes = leastNodes;
        this.random = new SplittableRandom(seed);
    }

    /**
     * The faults that real nodes can get, and after which the cluster can be whole again. Without a Raft log, the nodes
     * have at most an AOF that lacks the last writes.
     */
    public static Set<FaultKind> kindsFor(Form form, Mode mode, boolean hasAof) {
        Set<FaultKind> all = EnumSet.complementOf(EnumSet.copyOf(ONLY_SIMULATED));
        if (!form.hasRaftLog(mode)) {
            all.removeAll(Set.of(FaultKind.KILL_ALL, FaultKind.POWER_CUT));
            if (!hasAof) {
                all.remove(FaultKind.FULL_DISK);
            }
        }
        return all;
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
    public @Nullable FaultKind next() {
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
        number++;
        return possible.get(random.nextInt(possible.size()));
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
    public void run(FaultKind kind) {
        switch (kind) {
            case KILL -> killAndRestart();
            case LATE_RETURN -> lateReturn();
            case KILL_CUT_OFF -> {
                int victim = anyMember();
                killCutOff(cluster, faults, victim);
                pause(200, 5000);
                cluster.restart(victim);
            }
            case KILL_ALL, POWER_CUT -> {
                List<Integer> victims =
                        List.copyOf(killAll(cluster, faults, kind).victims());
                if (kind == FaultKind.POWER_CUT) {
                    victims.forEach(cluster::cutPower);
                }
                pause(0, 2000);
                cluster.restart(victims);
            }
            case FULL_DISK -> fillDisk();
            case KILL_WHILE_JOINING -> killWhileJoining();
            case HANG -> freeze(kind, 1000, 10_000);
            case PAUSE -> freeze(kind, 500, 950);
            case STOP -> {
                int victim = anyMember();
                begin(kind, victim, "");
                cluster.stop(victim);
                pause(0, 3000);
                cluster.restart(victim);
            }
            case ROLLING_RESTART -> rollingRestart();
            case JOIN -> join();
            case LEAVE -> {
                int victim = anyMember();
                begin(kind, victim, "");
                cluster.leave(victim);
            }
            case CLOCK_JUMP -> clockJump();
            case ISOLATE, PARTITION, BRIDGE, RING, ONE_WAY -> split(kind);
            default -> throw new IllegalArgumentException("real nodes can't get the fault " + kind);
        }
    }

    private Fault begin(FaultKind kind, int victim, String words) {
        return faults.begin(kind, Set.of(victim), 0, "node " + victim + words);
    }

    /** A node of a replicated server can also return at once, and without the writes that it had not synced. */
    private void killAndRestart() {
        boolean isQuick = cluster.isReplicated() && random.nextBoolean();
        boolean losesPower = cluster.isReplicated() && random.nextBoolean() && cluster.hasDisks();
        int victim = anyMember();
        kill(
                cluster,
                faults,
                losesPower ? FaultKind.POWER_CUT : FaultKind.KILL,
                victim,
                isQuick ? ", restarted at once" : "");
        if (losesPower) {
            cluster.cutPower(victim);
        }
        if (!isQuick) {
            pause(200, 5000);
        }
        cluster.restart(victim);
    }

    private void lateReturn() {
        String usual = cluster.configure("away-timeout", "3");
        int victim = anyMember();
        kill(cluster, faults, FaultKind.LATE_RETURN, victim, "");
        pause(1000, 8000);
        cluster.restart(victim);
        cluster.configure("away-timeout", usual);
    }

    private void fillDisk() {
        int victim = anyMember();
        Fault fault = begin(FaultKind.FULL_DISK, victim, "");
        cluster.fillDisk(victim);
        pause(1000, 5000);
        cluster.freeDisk(victim);
        long freedNs = System.nanoTime();
        pause(2000); // The node may be stopping after a failed write.
        if (cluster.hasEnded(victim)) {
            cluster.restart(victim);
        } else {
            fault.endAt(freedNs);
        }
    }

    private void freeze(FaultKind kind, long minMs, long maxMs) {
        int victim = anyMember();
        long durationMs = random.nextLong(minMs, maxMs);
        Fault fault = begin(kind, victim, " for " + durationMs + " ms");
        cluster.pause(victim);
        fault.strike();
        pause(durationMs);
        fault.end();
        cluster.resume(victim);
    }

    private void clockJump() {
        int victim = anyMember();
        long offsetMs = (100L + random.nextInt(30_000)) * (random.nextBoolean() ? 1 : -1);
        long durationMs = 1000L + random.nextInt(4000);
        String words = "node " + victim + " by " + offsetMs + " ms for " + durationMs + " ms";
        faults.begin(FaultKind.CLOCK_JUMP, Set.of(victim), offsetMs, words);
        cluster.shiftClock(victim, offsetMs);
        pause(durationMs);
        cluster.shiftClock(victim, 0);
        pause(CLOCK_READ_MS);
    }

    static Fault kill(ChaosCluster cluster, Faults faults, FaultKind kind, int victim, String words) {
        Fault fault = faults.begin(kind, Set.of(victim), 0, "node " + victim + words);
        cluster.kill(victim);
        fault.confirm();
        return fault;
    }

    static Fault killAll(ChaosCluster cluster, Faults faults, FaultKind kind) {
        Fault fault = faults.begin(kind, cluster.members());
        fault.victims().forEach(cluster::kill);
        fault.confirm();
        return fault;
    }

    /**
     * Cuts a node off and then kills it. The other nodes do not notice the cut. Writes that the victim acknowledged
     * without a replica are certainly lost.
     */
    static Fault killCutOff(ChaosCluster cluster, Faults faults, int victim) {
        String words = "node " + victim + ", cut off for " + UNNOTICED_MS + " ms before";
        Fault fault = faults.begin(FaultKind.KILL_CUT_OFF, Set.of(victim), 0, words);
        cutOff(cluster, victim);
        pause(UNNOTICED_MS);
        fault.strike();
        cluster.kill(victim);
        fault.confirm();
        cluster.network().heal();
        return fault;
    }

    /** Cuts all links between this node and the others, in both directions. */
    static void cutOff(ChaosCluster cluster, int victim) {
        Set<Integer> others = without(cluster.members(), victim);
        cut(cluster.network(), Set.of(victim), others);
        cut(cluster.network(), others, Set.of(victim));
    }

    private int join() {
        int place = freePlace();
        Fault fault = begin(FaultKind.JOIN, place, "");
        cluster.launchNew(place);
        cluster.awaitPong(place);
        fault.end();
        return place;
    }

    private void killWhileJoining() {
        int place = join();
        pause(0, 800);
        int victim = anyMember();
        kill(cluster, faults, FaultKind.KILL_WHILE_JOINING, victim, " while node " + place + " joins");
        pause(200, 4000);
        cluster.restart(victim);
    }

    private void rollingRestart() {
        List<Integer> all = cluster.members();
        faults.begin(FaultKind.ROLLING_RESTART, all);
        for (int place : all) {
            cluster.stop(place);
            cluster.restart(place);
            String flaw = cluster.awaitWhole(wholeTimeout, CALM);
            if (flaw != null) {
                throw new IllegalStateException("not whole after the restart of node " + place + ": " + flaw);
            }
        }
    }

    private void split(FaultKind kind) {
        List<Integer> members = shuffledMembers();
        if (cluster.isReplicated()) {
            Collections.swap(members, 0, members.indexOf(anyMember()));
        }
        int victim = members.get(0);
        int half = members.size() / 2;
        Set<Integer> one = new HashSet<>(members.subList(0, half));
        Set<Integer> other = new HashSet<>(members.subList(half, members.size()));
        long durationMs = 1000L + random.nextInt(10_000);
        String words = switch (kind) {
            case PARTITION -> one + " from " + other;
            case BRIDGE -> {
                other.remove(members.get(half));
                yield one + " from " + other + ", with node " + members.get(half) + " between";
            }
            case RING -> members.toString();
            default -> "node " + victim;
        };
        Collection<Integer> victims = switch (kind) {
            case PARTITION -> one;
            case BRIDGE, RING -> members;
            default -> Set.of(victim);
        };
        Fault fault = faults.begin(kind, victims, 0, words + " for " + durationMs + " ms");
        switch (kind) {
            case ISOLATE -> cutOff(cluster, victim);
            case ONE_WAY -> cut(network, Set.of(victim), without(members, victim));
            case RING -> cutToRing(members);
            default -> {
                cut(network, one, other);
                cut(network, other, one);
            }
        }
        pause(durationMs);
        fault.end();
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
