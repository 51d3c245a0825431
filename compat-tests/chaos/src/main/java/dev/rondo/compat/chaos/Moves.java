package dev.rondo.compat.chaos;

import dev.rondo.compat.chaos.fault.ChaosCluster;
import dev.rondo.compat.chaos.load.JedisLoad;
import dev.rondo.compat.chaos.load.Phase;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Makes nodes join and leave while applications work. Each step is a phase with its own figures. For one thread. */
final class Moves {
    private final ChaosCluster cluster;
    private final JedisLoad load;
    private final Supplier<double[]> slotBytes;

    /**
     * Prepares the steps.
     *
     * @param slotBytes bytes of keys and values in each slot; called after each step
     */
    Moves(ChaosCluster cluster, JedisLoad load, Supplier<double[]> slotBytes) {
        this.cluster = cluster;
        this.load = load;
        this.slotBytes = slotBytes;
    }

    /** Leaves the cluster alone for the given time. */
    Phase quiet(String name, Duration length) {
        Phase phase = load.begin(name);
        long endNs = System.nanoTime() + length.toNanos();
        for (long left = length.toNanos(); left > 0; left = endNs - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        phase.end();
        return phase;
    }

    Phase join(int place) {
        return untilWhole("node " + place + " joins", () -> {
            cluster.launchNew(place);
            cluster.awaitPong(place);
        });
    }

    /** Asks the node to leave for good. It hands over its slots and exits. */
    Phase leave(int place) {
        return untilWhole("node " + place + " leaves", () -> cluster.leave(place));
    }

    /** Stops a node and starts it again. It keeps its places meanwhile. */
    Phase stopAndRestart(int place) {
        return untilWhole("node " + place + " restarts", () -> {
            cluster.stop(place);
            cluster.restart(place);
        });
    }

    /** Restarts a node that has left, with its old folder. */
    Phase restart(int place) {
        return untilWhole("node " + place + " starts again", () -> cluster.restart(place));
    }

    private Phase untilWhole(String name, Runnable step) {
        List<List<Integer>> before = cluster.owners();
        Phase phase = load.begin(name);
        step.run();
        Lab.awaitWhole(cluster, Duration.ZERO);
        phase.end();
        load.endPhase(); // the checks below are no part of the move, and delay clients
        List<List<Integer>> atEnd = cluster.owners();
        Lab.awaitWhole(cluster);
        List<List<Integer>> after = cluster.owners();
        if (!after.equals(atEnd)) {
            System.out.println("Slots have moved after the end of \"" + name + "\". Its latencies lack that time.");
        }
        double[] bytes = slotBytes.get();
        for (int slot = 0; slot < ChaosCluster.SLOTS; slot++) {
            for (int owner : after.get(slot)) {
                if (!before.get(slot).contains(owner)) {
                    phase.moved(bytes[slot]);
                }
            }
        }
        return phase;
    }
}
