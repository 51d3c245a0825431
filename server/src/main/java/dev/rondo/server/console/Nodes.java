package dev.rondo.server.console;

import java.util.List;

/** The nodes that the console can talk to. Never waits. */
public interface Nodes {
    /** All nodes. The first one is the node of the console. */
    List<NodeAddress> all();

    /** Announces a pass to another node over the cluster bus, and returns it. It is good for one RONDO PASS. */
    byte[] passFor(NodeAddress node);
}
