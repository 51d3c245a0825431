package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.util.List;

/** A replicated server of three nodes, with the JVM flags of the launcher. */
record GroupSetup(String name, RondoGroup group) implements FailoverSetup {
    static GroupSetup start(String mode) {
        return new GroupSetup(
                "Rondo, " + mode,
                RondoGroup.startOf(RondoNodes.commandLineAsUsersDo("1g"), 3, port -> List.of("--commit-mode", mode)));
    }

    @Override
    public ServerProcess primary() {
        return group.primary();
    }

    @Override
    public int portWithout(ServerProcess lost) {
        return others(lost).get(0).port();
    }

    @Override
    public void isolate(ServerProcess node) {
        others(node).forEach(other -> FailoverSetup.require(node, "RONDO", "BREAK-LINK", "127.0.0.1:" + other.port()));
    }

    @Override
    public void rejoin(ServerProcess node) {
        FailoverSetup.require(node, "RONDO", "HEAL-ALL");
        group.awaitWhole();
    }

    private List<ServerProcess> others(ServerProcess node) {
        return group.nodes().stream().filter(other -> !other.equals(node)).toList();
    }

    @Override
    public void close() {
        group.close();
    }
}
