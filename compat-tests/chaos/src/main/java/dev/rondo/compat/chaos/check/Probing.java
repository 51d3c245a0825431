package dev.rondo.compat.chaos.check;

/**
 * Settings of the probes: clients that only write, each to its own register.
 *
 * @param perSecond writes per second of each probe
 * @param timeoutMs how long a probe waits for a reply before it gives up and begins the next write
 */
public record Probing(int probes, int perSecond, int timeoutMs) {
    /** For the commit modes {@code async} and {@code replica}. */
    public static final Probing USUAL = new Probing(12, 40, 1000);
    /** With commit mode {@code raft}, ranges of 256 slots move together. So there is a probe for each range. */
    public static final Probing ALL_RANGES = new Probing(64, 5, 1000);

    /** The usual probes for a commit mode. */
    public static Probing of(String mode) {
        return mode.equals("raft") ? ALL_RANGES : USUAL;
    }
}
