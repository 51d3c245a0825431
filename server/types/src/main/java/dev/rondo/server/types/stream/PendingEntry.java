package dev.rondo.server.types.stream;

import org.jspecify.annotations.Nullable;

/** An entry that was delivered to a consumer of a group, but is not acknowledged yet. Immutable. */
public final class PendingEntry {
    final long ms;
    final long sequence;

    final byte @Nullable [] consumer; // the name, because copies of the group share the entry
    final long deliveredAtMs;
    final long deliveries;

    /** Orders the deliveries of one millisecond. */
    final long turn;

    PendingEntry(StreamId id, @Nullable StreamConsumer consumer, long deliveredAtMs, long deliveries, long turn) {
        this.ms = id.ms();
        this.sequence = id.sequence();
        this.consumer = consumer == null ? null : consumer.name();
        this.deliveredAtMs = deliveredAtMs;
        this.deliveries = deliveries;
        this.turn = turn;
    }

    public StreamId id() {
        return new StreamId(ms, sequence);
    }

    /** Whether XNACK has taken the entry from its consumer. */
    public boolean isReleased() {
        return consumer == null;
    }

    /** The name of the consumer; empty for a released entry. */
    public byte[] consumerName() {
        return consumer == null ? new byte[0] : consumer;
    }

    /** The Unix time in milliseconds of the last delivery; 0 for a released entry. */
    public long deliveredAtMs() {
        return deliveredAtMs;
    }

    /** The number of deliveries. */
    public long deliveries() {
        return deliveries;
    }

    /** The number after one more delivery. The highest number stays, because it is the mark of XNACK FATAL. */
    long nextDeliveries() {
        return deliveries == Long.MAX_VALUE ? deliveries : deliveries + 1;
    }

    /** The Unix time in milliseconds from which the entry has been idle for so long. */
    long idleAtMs(long minIdleMs) {
        return minIdleMs <= 0 ? 0 : Math.min(deliveredAtMs, Long.MAX_VALUE - minIdleMs) + minIdleMs;
    }

    /** Whether the entry passes the filter of XPENDING, XCLAIM or XAUTOCLAIM. */
    boolean isIdle(long minIdleMs, long nowMs) {
        return isReleased() || idleAtMs(minIdleMs) <= nowMs;
    }
}
