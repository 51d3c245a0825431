package dev.rondo.server.types.stream;

/** An entry that was delivered to a consumer of a group, but is not acknowledged yet. */
public final class PendingEntry {
    final long ms;
    final long sequence;
    StreamConsumer consumer;
    long deliveredAtMs;
    long deliveries;

    PendingEntry(StreamId id, StreamConsumer consumer, long deliveredAtMs, long deliveries) {
        ms = id.ms();
        sequence = id.sequence();
        this.consumer = consumer;
        this.deliveredAtMs = deliveredAtMs;
        this.deliveries = deliveries;
    }

    public StreamId id() {
        return new StreamId(ms, sequence);
    }

    public StreamConsumer consumer() {
        return consumer;
    }

    /** The Unix time in milliseconds of the last delivery. */
    public long deliveredAtMs() {
        return deliveredAtMs;
    }

    /** The number of deliveries. */
    public long deliveries() {
        return deliveries;
    }

    /** Records another delivery to the same consumer. */
    public void deliveredAgain(long atMs, long newDeliveries) {
        deliveredAtMs = atMs;
        deliveries = newDeliveries;
    }
}
