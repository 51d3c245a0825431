package dev.rondo.server.replication.stream;

import dev.rondo.runtime.NodeRuntime;

/**
 * The limits and delays of the streams.
 *
 * @param runtime runs the senders, and has the clock for timeouts
 * @param messageBytes maximum size of a message of the stream
 * @param unacknowledgedBytes maximum number of bytes on their way to a peer
 * @param lingerNs how long a stream's sender collects records after a message, so that not every record wakes it;
 *     longer while the processor is busy
 */
public record StreamSettings(NodeRuntime runtime, int messageBytes, long unacknowledgedBytes, long lingerNs) {
    /** The settings of a real node. */
    public static StreamSettings of(NodeRuntime runtime) {
        int messageBytes = runtime.limit("stream-message-bytes", 224 * 1024, 512);
        return new StreamSettings(
                runtime, messageBytes, runtime.limit("stream-window-bytes", 8 << 20, 8 << 10), 3_000_000);
    }
}
