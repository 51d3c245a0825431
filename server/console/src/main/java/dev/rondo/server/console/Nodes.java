package dev.rondo.server.console;

import java.util.List;
import java.util.Set;

/** The nodes that the console can talk to. Called on the console's event loop; never waits. */
public interface Nodes {
    /** The form that the nodes have together, for the page: "single", "replicated" or "sharded". */
    String form();

    /** What these nodes can answer. */
    Set<Topic> topics();

    /** The members of the cluster, and former ones that are not lost. The first one is the node of the console. */
    List<NodeAddress> all();

    /** Called when the console has failed to connect to a node, or has lost the connection. */
    void lost(NodeAddress node);

    /** Whether the nodes demand certificates from clients. The console then presents the certificate of its node. */
    boolean demandCertificates();
}
