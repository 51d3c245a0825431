package dev.rondo.compat.checks.cluster;

import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The way to the nodes of a real or simulated cluster. A node is identified by its place, a number from 0 that it keeps
 * across restarts. Faults break only the links between nodes: clients reach every node that runs. Thread-safe.
 */
public interface ClusterUnderTest {
    /** The reply to an HTTP request. */
    record Page(int status, String body) {
        public boolean isOk() {
            return status == 200;
        }
    }

    /**
     * The places of the nodes that should be running now, in ascending order. A node that is frozen or cut off is a
     * member. A node that is killed or stopped is none until it is started again.
     */
    List<Integer> members();

    /** Returns the place of the node whose main port has this address, {@code host:port}, or -1 if there is none. */
    int placeOf(String address);

    /**
     * Opens a connection. Only a sharded cluster is asked for {@link Port#GATEWAY}, and only a replicated server for
     * {@link Port#REPLICA}.
     *
     * @param timeoutMs for connecting, and for each read
     * @throws UncheckedIOException if no connection can be opened, for instance because no node runs at the place
     */
    RespConnection connect(int place, Port port, int timeoutMs);

    /**
     * Sends an HTTP GET to the {@code metrics-port} of a node.
     *
     * @param path such as {@code /ready}
     * @throws UncheckedIOException if no reply comes within the timeout
     */
    Page get(int place, String path, int timeoutMs);
}
