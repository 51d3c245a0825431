package dev.rondo.server.bootstrap;

import dev.rondo.server.cluster.safety.SafetyCheck;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.RequestHandler;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What clients meet at the ports of a node, in one form. */
interface ClientPorts {

    /**
     * Adds CLUSTER, RONDO, WAIT and ROLE to the commands of all forms, and adapts those that name roles.
     *
     * @param ofRondo the subcommands of RONDO that all forms have
     * @param safety null for a single server
     */
    void complete(List<CommandSpec> commands, List<CommandSpec> ofRondo, @Nullable SafetyCheck safety);

    /** Creates the handler of one event loop for the main port. */
    RequestHandler newHandler();

    /** Adds further ports, and the sections of INFO. Must be called before the listener binds its ports. */
    default void open(Listener listener) {}

    /** Why a new client would get no answer although the node serves, as a sentence; null if it would get one. */
    default @Nullable String outage() {
        return null;
    }

    /** Never blocks. */
    default void addTo(Metrics metrics, Listener listener) {}
}
