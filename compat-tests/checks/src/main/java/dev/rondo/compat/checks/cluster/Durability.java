package dev.rondo.compat.checks.cluster;

import java.time.Duration;

/**
 * The directives that decide what a fault may cost, besides the commit mode.
 *
 * @param replicas of each slot
 * @param continuesWithoutReplicas {@code commit-without-replicas continue}
 * @param resetsLostSlots {@code lost-slots reset}
 * @param restartTimeout how long slots wait for a node that may have newer data on its disk
 */
public record Durability(
        int replicas, Aof aof, boolean continuesWithoutReplicas, boolean resetsLostSlots, Duration restartTimeout) {
    /** No AOF, or the value of {@code appendfsync}. */
    public enum Aof {
        OFF,
        ALWAYS,
        EVERYSEC,
        NO
    }
}
