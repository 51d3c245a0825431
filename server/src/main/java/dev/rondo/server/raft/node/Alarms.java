package dev.rondo.server.raft.node;

import java.util.BitSet;
import java.util.function.IntConsumer;

/** The times at which groups need a step between two ticks, at most one for each. Confined to the raft thread. */
final class Alarms {
    private final BitSet groups = new BitSet();
    private final long[] atNs;

    Alarms(int groups) {
        atNs = new long[groups];
    }

    void set(int group, long timeNs) {
        groups.set(group);
        atNs[group] = timeNs;
    }

    void cancel(int group) {
        groups.clear(group);
    }

    /** The time of the first alarm, unless {@code latestNs} is earlier. */
    long firstNs(long latestNs) {
        long firstNs = latestNs;
        for (int group = groups.nextSetBit(0); group >= 0; group = groups.nextSetBit(group + 1)) {
            firstNs = atNs[group] - firstNs < 0 ? atNs[group] : firstNs;
        }
        return firstNs;
    }

    /** Removes the alarms that are due, and passes on their groups. */
    void ring(long nowNs, IntConsumer due) {
        for (int group = groups.nextSetBit(0); group >= 0; group = groups.nextSetBit(group + 1)) {
            if (nowNs - atNs[group] >= 0) {
                groups.clear(group);
                due.accept(group);
            }
        }
    }
}
