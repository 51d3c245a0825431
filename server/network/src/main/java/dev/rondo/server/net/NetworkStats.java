package dev.rondo.server.net;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

/** Counters of one server's network traffic and event loops, for INFO. Thread-safe. */
public final class NetworkStats {
    public final LongAdder connectionsReceived = new LongAdder();
    public final LongAdder connectionsRejected = new LongAdder();
    /** Connections that ended because their TLS handshake failed. */
    public final LongAdder tlsHandshakesFailed = new LongAdder();

    public final LongAdder reads = new LongAdder();
    public final LongAdder writes = new LongAdder();
    public final LongAdder bytesReceived = new LongAdder();
    public final LongAdder bytesSent = new LongAdder();
    public final LongAdder protocolErrors = new LongAdder();
    public final LongAdder outputLimitDisconnections = new LongAdder();
    public final LongAdder queryLimitDisconnections = new LongAdder();
    /** Clients disconnected because their buffers took too much memory. */
    public final LongAdder clientsEvicted = new LongAdder();
    /** Connections that MIGRATE keeps at present. A reset does not change it. */
    public final LongAdder idleMigrateConnections = new LongAdder();
    /** Large strings in the output that clients have not taken yet. */
    public final SharedBytes shared = new SharedBytes();

    final List<MeteredIoHandler> loops = new CopyOnWriteArrayList<>();
    private volatile long loopRoundsAtReset;
    private volatile long loopBusyNsAtReset;

    /** Counts one read from a client. */
    void received(int bytes) {
        reads.increment();
        bytesReceived.add(bytes);
    }

    /** Counts one write to a client. */
    void sent(int bytes) {
        writes.increment();
        bytesSent.add(bytes);
    }

    /** The number of rounds of all event loops. */
    public long loopRounds() {
        return sum(MeteredIoHandler::rounds) - loopRoundsAtReset;
    }

    /** The total time in which event loops did not wait for input. */
    public long loopBusyNs() {
        return sum(MeteredIoHandler::busyNs) - loopBusyNsAtReset;
    }

    private long sum(ToLongFunction<MeteredIoHandler> count) {
        long sum = 0;
        for (MeteredIoHandler loop : loops) {
            sum += count.applyAsLong(loop);
        }
        return sum;
    }

    /** Sets every count to zero. */
    public void reset() {
        connectionsReceived.reset();
        connectionsRejected.reset();
        tlsHandshakesFailed.reset();
        reads.reset();
        writes.reset();
        bytesReceived.reset();
        bytesSent.reset();
        protocolErrors.reset();
        outputLimitDisconnections.reset();
        queryLimitDisconnections.reset();
        loopRoundsAtReset = sum(MeteredIoHandler::rounds);
        loopBusyNsAtReset = sum(MeteredIoHandler::busyNs);
        clientsEvicted.reset();
    }
}
