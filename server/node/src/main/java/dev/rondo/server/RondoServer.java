package dev.rondo.server;

import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.bootstrap.NodeLifecycle;
import dev.rondo.server.bootstrap.Platform;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.replicated.Group;
import org.jspecify.annotations.Nullable;

/**
 * One running node. Several nodes can run in one JVM, because they share no static state.
 *
 * <pre>{@code
 * try (RondoServer server = RondoServer.builder().set("maxmemory", "100mb").start()) {
 *     connect("127.0.0.1", server.port());
 * }
 * }</pre>
 */
public final class RondoServer implements AutoCloseable {
    private final NodeLifecycle node;

    RondoServer(NodeLifecycle node) {
        this.node = node;
    }

    /** Configures a node that runs inside this JVM. */
    public static RondoServerBuilder builder() {
        return new RondoServerBuilder();
    }

    /**
     * Starts a node. Returns when it serves clients.
     *
     * @throws StartException with a sentence that says why the node can't start
     */
    public static RondoServer start(Config config) throws StartException {
        return start(config, TestHooks.NONE);
    }

    static RondoServer start(Config config, TestHooks hooks) throws StartException {
        return new RondoServer(NodeLifecycle.start(Platform.system(), config, hooks));
    }

    /** The port that clients without TLS connect to. If there is none, the port with TLS. */
    public int port() {
        return node.port();
    }

    CommandTable commands() {
        return node.commands();
    }

    /** Whether the node serves clients and was not told to stop. */
    boolean isRunning() {
        return node.isRunning();
    }

    /** Why clients and upgrades should wait for this node, as a sentence; null if they need not. */
    @Nullable String obstacle() {
        return node.obstacle();
    }

    /** The slot table that this node follows; null without a cluster. */
    @Nullable SlotTable table() {
        return node.table();
    }

    /** Null unless the server is replicated. */
    @Nullable Group group() {
        return node.group();
    }

    Config config() {
        return node.config();
    }

    void catchUpWithClock() {
        node.catchUpWithClock();
    }

    /** Lets RONDO RESTART stop the node. The caller starts a new one. */
    void allowRestart() {
        node.allowRestart(() -> null);
    }

    /**
     * Waits until the node has stopped and returns the exit code of its process. If the heap is too full even for the
     * stop, this method returns earlier, and the node finishes its stop when there is memory again.
     */
    public int awaitStop() throws InterruptedException {
        return node.awaitStop();
    }

    /**
     * Stops the node. Its slots stay assigned to it for away-timeout:
     *
     * <ol>
     *   <li>It hands over its slots, for at most leave-timeout. Meanwhile, it continues to serve clients.
     *   <li>It stops serving, leaves the cluster, saves its keys if it has save points, and releases the data folder.
     * </ol>
     *
     * <p>Does nothing if the node is already closed or closing.
     */
    @Override
    public void close() {
        node.close();
    }

    /**
     * Stops the node without a handover. To clients and other nodes it looks as if its process had been killed.
     *
     * @param drainTimeoutMs how long to wait until the replicas have the last writes
     */
    void crash(long drainTimeoutMs) {
        node.crash(drainTimeoutMs);
    }
}
