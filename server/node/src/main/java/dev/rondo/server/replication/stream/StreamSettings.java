package dev.rondo.server.replication.stream;

import java.util.function.LongSupplier;

/**
 * The limits and delays of the streams.
 *
 * @param nanoTime the clock for timeouts
 * @param messageBytes maximum size of a message of the stream
 * @param unacknowledgedBytes maximum number of bytes on their way to a peer
 * @param lingerNs how long a stream's sender collects records after a message, so that not every record wakes it;
 *     longer while the processor is busy
 */
public record StreamSettings(
        Loops loops, LongSupplier nanoTime, int messageBytes, long unacknowledgedBytes, long lingerNs) {
    /** The settings of a real node. */
    public static final StreamSettings DEFAULT =
            new StreamSettings(new LoopThreads(), System::nanoTime, 224 * 1024, 8L << 20, 3_000_000);
}
