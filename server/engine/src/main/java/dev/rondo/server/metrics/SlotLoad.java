package dev.rondo.server.metrics;

import java.util.Arrays;

/**
 * What the commands on each slot have cost. Whoever adds to a slot or resets it must hold its lock. Readers need no
 * lock, and may see slightly outdated values.
 */
public final class SlotLoad {
    private static final int NANOSECONDS = 0;
    private static final int BYTES_IN = 1;
    private static final int BYTES_OUT = 2;
    /** Counters per slot. A power of two, so that the counters of a slot share a cache line. */
    private static final int STRIDE = 4;

    private final long[] counters;

    public SlotLoad(int slots) {
        counters = new long[slots * STRIDE];
    }

    /** Adds one command. */
    public void add(int slot, long ns, long bytesIn, long bytesOut) {
        int first = slot * STRIDE;
        counters[first + NANOSECONDS] += ns;
        counters[first + BYTES_IN] += bytesIn;
        counters[first + BYTES_OUT] += bytesOut;
    }

    public void reset(int slot) {
        Arrays.fill(counters, slot * STRIDE, (slot + 1) * STRIDE, 0);
    }

    /** The time in which threads ran commands on the slot. */
    public long microseconds(int slot) {
        return counters[slot * STRIDE + NANOSECONDS] / 1000;
    }

    /** The size of the requests. */
    public long bytesIn(int slot) {
        return counters[slot * STRIDE + BYTES_IN];
    }

    /** The size of the replies. */
    public long bytesOut(int slot) {
        return counters[slot * STRIDE + BYTES_OUT];
    }
}
