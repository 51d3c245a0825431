package dev.rondo.server.net;

import jdk.internal.vm.annotation.Contended;

/** The share of the time in which an event loop was busy lately. Confined to that loop. */
@Contended
final class LoopLoad {
    /** The minimum time over which the share is measured. */
    static final long WINDOW_NS = 10_000_000;

    private long windowBeganNs;
    private long windowBusyNs;
    private double share;

    LoopLoad(long nowNs) {
        windowBeganNs = nowNs;
    }

    /** Called after each round. Returns the length of the window if it has ended now, otherwise 0. */
    long roundEnded(long busyNs, long nowNs) {
        windowBusyNs += busyNs;
        long lengthNs = nowNs - windowBeganNs;
        if (lengthNs < WINDOW_NS) {
            return 0;
        }
        share = Math.min(1, (double) windowBusyNs / lengthNs);
        windowBeganNs = nowNs;
        windowBusyNs = 0;
        return lengthNs;
    }

    /** That of the last window, from 0 to 1. It is up to date only between two rounds. */
    double share() {
        return share;
    }
}
