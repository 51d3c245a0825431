package dev.rondo.server.dispatch;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.SlowReplyExecutor;
import dev.rondo.server.client.TrackingStarter;
import dev.rondo.server.command.Timer;
import dev.rondo.server.config.Config;
import dev.rondo.server.metrics.InfoSections;
import dev.rondo.server.net.NetworkStats;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.net.tls.ClientTls;
import dev.rondo.server.pubsub.Broker;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts that commands about the node itself use, besides the keys. Immutable; the parts are thread-safe.
 *
 * @param sockets connects to other servers
 * @param node the node that the commands belong to; available after the command table is created
 * @param config the configuration
 * @param info the sections of INFO
 * @param network counters of network traffic
 * @param outgoingTls how this node connects to other servers; returns null if it does so without TLS
 * @param broker pub/sub
 * @param tracking starts client-side caching
 * @param timer runs delayed tasks
 * @param slowReplies writes long descriptions of the node
 * @param activeExpiry whether expired keys are removed in the background
 * @param scripts runs scripts
 * @param shared passes changes of users, settings, functions and scripts on to the cluster
 * @param stop makes the node hand over its slots and stop, soon and on another thread
 * @param stopNow makes the node stop without a handover, soon and on another thread
 */
public record NodeParts(
        Sockets sockets,
        Supplier<Node> node,
        Config config,
        InfoSections info,
        NetworkStats network,
        Supplier<@Nullable ClientTls> outgoingTls,
        Broker broker,
        TrackingStarter tracking,
        Timer timer,
        SlowReplyExecutor slowReplies,
        AtomicBoolean activeExpiry,
        Scripts scripts,
        SharedState shared,
        Runnable stop,
        Runnable stopNow) {

    public NodeRuntime runtime() {
        return sockets.runtime();
    }
}
