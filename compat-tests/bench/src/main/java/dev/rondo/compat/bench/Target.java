package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import java.util.List;

/**
 * A server or a cluster, and the way to it. Closing it ends its processes.
 *
 * @param ports one port for all keys, or the port of each slot
 */
record Target(String name, List<ServerProcess> processes, List<Integer> ports) implements AutoCloseable {
    static Target of(String name, ServerProcess server) {
        return new Target(name, List.of(server), List.of(server.port()));
    }

    /** For clients that know the slots. */
    static Target direct(String name, RondoCluster cluster) {
        return new Target(
                name,
                cluster.nodes(),
                cluster.owners().stream().map(owners -> owners.get(0).port()).toList());
    }

    static Target gateway(String name, RondoCluster cluster) {
        return new Target(name, cluster.nodes(), List.of(RondoCluster.gatewayOf(cluster.node(0))));
    }

    /** The first process. */
    ServerProcess server() {
        return processes.get(0);
    }

    /** The peak size of the largest process since its start. */
    long peakMegabytes() {
        return processes.stream()
                        .mapToLong(ServerProcess::peakResidentBytes)
                        .max()
                        .orElseThrow()
                >> 20;
    }

    @Override
    public void close() {
        ServerProcess.closeAll(processes);
    }
}
