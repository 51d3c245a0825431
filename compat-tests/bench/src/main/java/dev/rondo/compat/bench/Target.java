package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * A running server or cluster, and the way to it. Closing it ends its processes.
 *
 * @param port where clients connect now: the primary or leader, or any node of a sharded cluster
 */
record Target(
        String name,
        List<ServerProcess> processes,
        Protocol protocol,
        IntSupplier port,
        Confirmation confirmation,
        Runnable end)
        implements AutoCloseable {
    static final String HOST = "127.0.0.1";

    enum Protocol {
        /** RESP, with all keys at one port. */
        PLAIN,
        /** RESP, for clients that know the slots. */
        CLUSTER,
        ETCD
    }

    static Target of(String name, ServerProcess server) {
        return new Target(name, List.of(server), Protocol.PLAIN, server::port, Confirmation.NONE, server::close);
    }

    Target throughPlainPort(int other) {
        return new Target(name, processes, Protocol.PLAIN, () -> other, confirmation, end);
    }

    /** The first process. */
    ServerProcess server() {
        return processes.get(0);
    }

    /** Deletes all keys, and sets the eviction policy. Nothing for etcd, whose loads all have the same keys. */
    void reset(String policy) {
        if (protocol == Protocol.ETCD) {
            return;
        }
        for (ServerProcess process : processes) {
            process.ask("FLUSHALL"); // replicas refuse it, and get it from their primaries
            Reply reply = process.ask("CONFIG", "SET", "maxmemory-policy", policy);
            if (reply.isError()) {
                throw new IllegalStateException(process + " refuses " + policy + ": " + reply);
            }
        }
    }

    /** The sum of the peak sizes of the processes since their start. */
    long peakMegabytes() {
        return processes.stream().mapToLong(ServerProcess::peakResidentBytes).sum() >> 20;
    }

    @Override
    public void close() {
        end.run();
    }
}
