package dev.rondo.server.dispatch;

import dev.rondo.server.client.Client;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.OutputLimits;
import dev.rondo.server.net.OutputLimit;

/** Gives each client the output limit of its class, as the directive client-output-buffer-limit says. Thread-safe. */
public final class OutputPolicy {
    private final Config config;

    public OutputPolicy(Config config) {
        this.config = config;
    }

    /**
     * Sets the output limit of a client. Must be called when the client connects, when it starts or ends a subscription
     * or MONITOR, and when the directive changes.
     */
    public void apply(Client client) {
        OutputLimits.Limit limit = config.get(Config.OUTPUT_LIMITS).of(classOf(client));
        client.connection().outputLimit(new OutputLimit(limit.hardBytes(), limit.softBytes(), limit.softSeconds()));
    }

    private static OutputLimits.ClientClass classOf(Client client) {
        if (client.isReplica()) {
            return OutputLimits.ClientClass.REPLICA;
        }
        return client.subscriptions().isSubscribed() || client.subscriptions().isMonitor()
                ? OutputLimits.ClientClass.PUBSUB
                : OutputLimits.ClientClass.NORMAL;
    }
}
