package dev.rondo.server.net;

import dev.rondo.membership.group.RateLimitedWarning;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The warnings that clients can cause. Each has its own limit, so a flood of one hides no other. Thread-safe. */
final class ClientWarnings {
    private static final Logger log = LoggerFactory.getLogger(ClientWarnings.class);

    final RateLimitedWarning badRequest =
            new RateLimitedWarning(log, "Clients closed for a malformed or too large request");
    final RateLimitedWarning inputLimit =
            new RateLimitedWarning(log, "Clients closed because they send and do not read");
    final RateLimitedWarning outputLimit = new RateLimitedWarning(log, "Clients closed at their output limit");
    final RateLimitedWarning lostRequests = new RateLimitedWarning(log, "Clients that have gone without reading");
    final RateLimitedWarning unexpected = new RateLimitedWarning(log, "Clients closed after an unexpected error");
}
