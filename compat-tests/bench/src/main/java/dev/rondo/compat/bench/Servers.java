package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Starts the servers of a benchmark. Rondo gets no JVM flags but those of its launcher. No server takes snapshots. */
record Servers(Peer peer, long maxmemoryBytes, String policy) {
    private static final int NODES = 3;

    Servers withPolicy(String other) {
        return new Servers(peer, maxmemoryBytes, other);
    }

    Servers withMemory(long bytes) {
        return new Servers(peer, bytes, policy);
    }

    Target startPeer(String... more) {
        return Target.of(peer.name(), RedisServers.plainOf(peer.program(), directives(more)));
    }

    Target startRondo() {
        return Target.of("Rondo", RondoNodes.plainAsUsersDo(directives()));
    }

    /** @param folder has the launcher of that build */
    Target startOtherRondo(Path folder) {
        String launcher = folder.toAbsolutePath().resolve("rondo").toString();
        return Target.of("the other Rondo", RondoNodes.plainOf(List.of(launcher, "server"), directives()));
    }

    /** Three nodes with gateways. Each key is on two of them, and together they hold as many keys as one server. */
    RondoCluster startCluster() {
        return RondoCluster.startWithGatewaysAsUsersDo(
                NODES, withMemory(maxmemoryBytes * 2 / NODES).directives("--appendonly", "no"));
    }

    RondoCluster startRaft() {
        return RondoCluster.startAsUsersDo(NODES, directives("--commit-mode", "raft"));
    }

    private String[] directives(String... more) {
        return Stream.concat(
                        Stream.of(
                                "--maxmemory",
                                Long.toString(maxmemoryBytes),
                                "--maxmemory-policy",
                                policy,
                                "--save",
                                ""),
                        Stream.of(more))
                .toArray(String[]::new);
    }
}
