package dev.rondo.server.console;

import dev.rondo.server.config.Form;
import java.util.List;

/** The nodes that the console can talk to. Called on the console's event loop; never waits. */
public interface Nodes {
    /** The form that the nodes have together. It decides what the console asks them, and what the page shows. */
    Form form();

    /** The members of the cluster, and former ones that are not lost. The first one is the node of the console. */
    List<NodeAddress> all();

    /** Called when the console has failed to connect to a node, or has lost the connection. */
    void lost(NodeAddress node);

    /** Whether the nodes demand certificates from clients. The console then presents the certificate of its node. */
    boolean demandCertificates();
}
