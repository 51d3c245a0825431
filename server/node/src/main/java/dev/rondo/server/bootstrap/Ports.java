package dev.rondo.server.bootstrap;

import dev.rondo.server.console.Console;
import dev.rondo.server.net.Listener;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that listen on ports, except for the cluster bus.
 *
 * @param listener serves clients
 * @param console null without a port for it
 * @param monitoring null without a port for it
 */
record Ports(
        Listener listener,
        @Nullable Console console,
        @Nullable Monitoring monitoring) {}
