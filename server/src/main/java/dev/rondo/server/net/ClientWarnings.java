package dev.rondo.server.net;

import dev.rondo.membership.bus.RareWarning;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The warnings that clients can cause. Each has its own limit, so a flood of one hides no other. Thread-safe. */
final class ClientWarnings {
    private static final Logger log = LoggerFactory.getLogger(ClientWarnings.class);

    final RareWarning badRequest = new RareWarning(log, "Clients closed for a malformed or too large request");
    final RareWarning inputLimit = new RareWarning(log, "Clients closed because they send and do not read");
    final RareWarning outputLimit = new RareWarning(log, "Clients closed at their output limit");
    final RareWarning lostRequests = new RareWarning(log, "Clients that have gone without reading");
    final RareWarning unexpected = new RareWarning(log, "Clients closed after an unexpected error");
}
