package dev.rondo.server.engine;

import dev.rondo.server.command.admin.NodeInfo;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.MemoryStats;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.ListenerSettings;
import dev.rondo.server.net.RequestHandler;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Serves the clients of a complete {@link Engine}: the listener, the sections of INFO, the directives that can change,
 * and the regular tasks. The caller starts it in this order, and closes the {@link #listener} at the end:
 *
 * <ol>
 *   <li>{@link #applyDirectives}
 *   <li>{@link Listener#open}
 *   <li>{@link #startTasks}
 * </ol>
 */
public final class ClientService {
    private final Engine engine;
    private final Config config;
    private final List<String> addresses;
    private final Listener listener;
    private final LiveConfig liveConfig;
    private final PeriodicTasks tasks;

    /**
     * @param addresses the local addresses to listen on
     * @param handlers makes the handler of each event loop
     * @param replicationInfo writes the section Replication of INFO
     */
    public ClientService(
            Engine engine,
            NodeParts parts,
            List<String> addresses,
            Supplier<RequestHandler> handlers,
            Consumer<InfoText> replicationInfo) {
        this.engine = engine;
        this.config = parts.config();
        this.addresses = addresses;
        this.listener = new Listener(parts.sockets(), listenerSettings(), handlers, parts.network());
        Node node = engine.node();
        listener.protectWhile(() -> config.get(Config.PROTECTED_MODE)
                && node.access().users().defaultAccount().user().needsNoPassword());
        listener.rename(node.commands().renamed());
        NodeInfo info = new NodeInfo(
                parts.sockets(),
                engine::node,
                config,
                parts.network(),
                engine.broker(),
                engine.watchdog(),
                engine.runId(),
                listener::port);
        info.addTo(parts.info(), replicationInfo);
        this.liveConfig = new LiveConfig(
                config,
                listener,
                this::listenerSettings,
                node.clients(),
                node.databases(),
                node.events(),
                node.observers());
        this.tasks = new PeriodicTasks(
                node, config, engine.housekeeping(), engine.heap(), info, liveConfig, parts.activeExpiry());
        config.whenChanged(() -> MemoryStats.measure(node)); // compares a new limit with the present use
    }

    private ListenerSettings listenerSettings() {
        return new ListenerSettings(
                addresses,
                config.get(Config.PORT),
                config.get(Config.TCP_BACKLOG),
                config.get(Config.MAX_CLIENTS),
                engine.eventLoops(),
                (int) (long) config.get(Config.MAX_BULK_BYTES),
                config.get(Config.MAX_QUERY_BYTES),
                config.get(Config.TCP_KEEPALIVE));
    }

    public Listener listener() {
        return listener;
    }

    /** Applies the directives now, and again after each change. */
    public void applyDirectives() {
        liveConfig.start();
    }

    /** Starts expiry, eviction and the other regular tasks. They end when the housekeeping is closed. */
    public void startTasks() {
        tasks.start();
    }

    /** Does at once what has become due by a jump of the clock. Returns when expired keys and fields are removed. */
    public void catchUpWithClock() {
        tasks.catchUpWithClock();
    }
}
