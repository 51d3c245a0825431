package dev.rondo.compat.checks;

/**
 * Settings of the probes: clients that only write, each to its own register.
 *
 * @param perSecond writes per second of each probe
 * @param timeoutMs how long a probe waits for a reply before it gives up and begins the next write
 */
public record Probing(int probes, int perSecond, int timeoutMs) {
    /** For a simulation. */
    public static final Probing LIGHT = new Probing(8, 4, 1000);
    /** For real nodes. */
    public static final Probing USUAL = new Probing(12, 40, 1000);
    /** With commit mode {@code raft}, ranges of 256 slots move together. So there is a probe for each range. */
    public static final Probing ALL_RANGES = new Probing(64, 5, 1000);
}
