package dev.rondo.server.relay;

import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.net.Listener;
import dev.rondo.server.transport.RelayLinks;

/**
 * The parts of the relay that all event loops share. Immutable; the parts are thread-safe.
 *
 * @param lostSessions counts and logs the clients that an orderly switch has disconnected
 */
record RelayParts(
        Node node,
        Listener listener,
        RelayLinks links,
        PrimaryRouter router,
        SwitchBarrier barrier,
        SessionCodec sessions,
        RateLimitedWarning lostSessions) {}
