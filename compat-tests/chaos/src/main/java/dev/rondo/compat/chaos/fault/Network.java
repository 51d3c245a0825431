package dev.rondo.compat.chaos.fault;

import java.util.List;

/** The addresses of the nodes of a run, and the links between them. For the thread of the fault scheduler. */
public interface Network {
    /** The address that a node binds and announces. */
    String host(int node);

    /** The client port of a node. */
    int port(int node);

    /** Prefix for the command line of a node, which starts the node in its place. */
    List<String> launcher(int node);

    /** Describes in words how links are cut. */
    String cutting();

    /**
     * Drops everything that {@code from} sends to {@code to} from now on. No node is notified, as in a broken network.
     */
    void cut(int from, int to);

    /** Restores all links. */
    void heal();

    /** The address at which a node listens for other nodes. */
    default String busAddress(int node) {
        return host(node) + ":" + (port(node) + 10_000);
    }
}
