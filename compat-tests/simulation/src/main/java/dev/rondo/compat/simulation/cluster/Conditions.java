package dev.rondo.compat.simulation.cluster;

import java.util.random.RandomGenerator;

/**
 * How fast and how generous the machines of a simulation are when nothing is broken.
 *
 * @param maxLatencyNs the longest way of a packet
 * @param socketBytes how much a connection takes that its receiver has not read
 * @param slowWakeUpsPerMillion how often a thread waits long for a processor
 * @param maxSyncNs the longest sync of a file. With 0, no task ever waits for its disk
 * @param hasSmallLimits whether nodes get small segments, checkpoints, buffers and pieces
 */
public record Conditions(
        long maxLatencyNs, int socketBytes, int slowWakeUpsPerMillion, long maxSyncNs, boolean hasSmallLimits) {

    /** A quiet data centre, and the limits of a real node. */
    public static final Conditions USUAL = new Conditions(200_000, 1 << 20, 0, 1_000_000, false);

    public static Conditions draw(RandomGenerator random) {
        return new Conditions(
                random.nextInt(4) == 0 ? 3_000_000 : 200_000,
                1 << random.nextInt(12, 21),
                random.nextInt(3) == 0 ? 2_000 : 0,
                random.nextInt(3) == 0 ? 0 : random.nextLong(200_000, 8_000_000),
                random.nextInt(4) > 0);
    }
}
