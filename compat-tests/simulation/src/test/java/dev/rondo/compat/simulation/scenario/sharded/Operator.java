package dev.rondo.compat.simulation.scenario.sharded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.util.stream.Stream;

/** What an operator does at the machines of a cluster. */
public final class Operator {
    private Operator() {}

    /** A file on the disk of a machine. A relative name begins in the folder of the node. */
    static Path fileOf(Machine machine, String name) {
        FileSystem files = machine.disk().mount((operation, path, bytes) -> {}).files();
        return files.getPath(Machine.FOLDER).resolve(name);
    }

    /** Kills those of the nodes that run, starts them all, and waits until they serve. */
    public static void restart(Cluster cluster, Machine... nodes) {
        Stream.of(nodes).forEach(Machine::kill);
        Stream.of(nodes).forEach(Machine::start);
        cluster.eventually(() -> Stream.of(nodes).allMatch(node -> node.hasStarted() || !node.isAlive()));
        Stream.of(nodes).forEach(node -> assertNull(node.exit()));
    }

    /** Starts a node that must fail to start, and returns its reason. */
    public static String refusalOf(Cluster cluster, Machine node) {
        node.start();
        cluster.eventually(() -> node.hasStarted() || !node.isAlive());
        assertFalse(node.isAlive(), "the node has started");
        assertEquals(1, node.exit().code());
        return node.exit().reason();
    }
}
