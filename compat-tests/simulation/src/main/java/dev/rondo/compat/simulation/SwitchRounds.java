package dev.rondo.compat.simulation;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.rondo.compat.checks.cluster.ClusterView;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.cluster.Simulation;
import dev.rondo.compat.simulation.network.Impairment;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.runtime.Waits;
import dev.rondo.runtime.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Rounds of orderly switches of a replicated server, under an {@link Audience}. Nothing breaks, but nodes, disks and
 * links are slow at random moments, as on a busy machine.
 */
final class SwitchRounds {

    private static final int ROUNDS = 6;
    private static final int MAX_SWITCHES = 3;
    private static final int MAX_DELAYS = 3;

    /** Delays lie on both sides of the time limits of a switch. */
    private static final long SHORTEST_DELAY_MS = 5;

    private static final long LONGEST_DELAY_MS = 2_500;
    private static final long LONGEST_OFFSET_MS = 300;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration SWITCH_TIMEOUT = Duration.ofSeconds(5);

    private final Simulation simulation;
    private final List<Machine> nodes;
    private final ClusterView view;
    private final SplittableRandom random;
    private int delays;

    SwitchRounds(Simulation simulation, List<Machine> nodes, ClusterView view, SplittableRandom random) {
        this.simulation = simulation;
        this.nodes = nodes;
        this.view = view;
        this.random = random;
    }

    /** Returns the violations of the first round that has any. */
    List<String> play() {
        List<String> violations = List.of();
        simulation.await(PATIENCE, () -> nodes.stream().allMatch(Machine::hasStarted));
        awaitWhole();
        for (int round = 0; round < ROUNDS && violations.isEmpty(); round++) {
            violations = playRound();
        }
        return violations;
    }

    /** The number of delays so far. */
    int delays() {
        return delays;
    }

    private List<String> playRound() {
        Audience.Kind kind = Audience.Kind.values()[random.nextInt(Audience.Kind.values().length)];
        Audience audience = new Audience(simulation, nodes, kind, random.nextBoolean());
        simulation.timeline().note("new clients: " + kind);
        List<Worker> tasks = new ArrayList<>();
        for (int count = random.nextInt(1, MAX_DELAYS + 1); count > 0; count--) {
            tasks.add(simulation.runtime().spawn("delay", this::delaySomething));
        }
        for (int count = random.nextInt(1, MAX_SWITCHES + 1); count > 0; count--) {
            sleepMs(drawMs(1, LONGEST_OFFSET_MS));
            failOver();
        }
        tasks.forEach(task -> task.awaitEnd(Waits.FOREVER));
        awaitWhole();
        return audience.end();
    }

    /** A slow group may refuse the switch, or give it up. */
    private void failOver() {
        int old = view.owners().getFirst().getFirst();
        Reply reply = view.ask(old, "FAILOVER");
        simulation.timeline().note("FAILOVER on " + nodes.get(old) + ": " + reply);
        if (!reply.isError()) {
            simulation.await(
                    SWITCH_TIMEOUT, () -> view.ask(old, "INFO", "raft").asText().contains("raft_role:replica"));
        }
    }

    /** Returns when the last delayed packet has arrived. */
    private void delaySomething() {
        sleepMs(drawMs(1, LONGEST_OFFSET_MS));
        int place = random.nextInt(nodes.size());
        Machine node = nodes.get(place);
        Machine other = nodes.get((place + random.nextInt(1, nodes.size())) % nodes.size());
        long leastMs = drawMs(SHORTEST_DELAY_MS, LONGEST_DELAY_MS); // two draws favour long delays
        long delayMs = Math.max(leastMs, drawMs(SHORTEST_DELAY_MS, LONGEST_DELAY_MS));
        Impairment slow = Impairment.slow(MILLISECONDS.toNanos(delayMs));
        long lastingMs = delayMs + drawMs(1, LONGEST_DELAY_MS);
        delays++;
        switch (random.nextInt(4)) {
            case 0 -> hold(node + " stands still", delayMs, node.pause());
            case 1 -> hold(node + " syncs in " + delayMs + " ms", lastingMs, node.slowDisk(slow.delayNs()));
            case 2 ->
                hold(
                        node + " reaches " + other + " in " + delayMs + " ms",
                        lastingMs,
                        simulation.impair(List.of(node), List.of(other), slow));
            default ->
                hold(
                        node + " and " + other + " reach each other in " + delayMs + " ms",
                        lastingMs,
                        simulation.impairBetween(List.of(node), List.of(other), slow));
        }
        sleepMs(delayMs);
    }

    private void hold(String what, long durationMs, Runnable cure) {
        simulation.timeline().note("for " + durationMs + " ms, " + what);
        sleepMs(durationMs);
        cure.run();
    }

    private void awaitWhole() {
        String flaw = view.awaitWhole(PATIENCE, Duration.ZERO);
        if (flaw != null) {
            throw new AssertionError("the group is not whole: " + flaw);
        }
    }

    /** All orders of magnitude are equally likely. */
    private long drawMs(long least, long most) {
        return Math.round(least * StrictMath.pow((double) most / least, random.nextDouble()));
    }

    private void sleepMs(long durationMs) {
        simulation.sleep(Duration.ofMillis(durationMs));
    }
}
