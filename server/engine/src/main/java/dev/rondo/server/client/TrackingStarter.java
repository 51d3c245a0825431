package dev.rondo.server.client;

import dev.rondo.server.client.session.TrackingOptions;
import java.util.List;

/** Switches client-side caching on: for CLIENT TRACKING, and for a session that comes from another node. */
@FunctionalInterface
public interface TrackingStarter {
    /** Checks nothing. Must be called by the thread that runs the client's commands. */
    void start(Client client, TrackingOptions options, List<byte[]> prefixes);
}
