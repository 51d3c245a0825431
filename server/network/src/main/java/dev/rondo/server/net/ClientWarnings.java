package dev.rondo.server.net;

import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.runtime.NodeRuntime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The warnings that clients can cause. Each has its own limit, so a flood of one hides no other. Thread-safe. */
final class ClientWarnings {
    private static final Logger log = LoggerFactory.getLogger(ClientWarnings.class);

    final RateLimitedWarning badRequest;
    final RateLimitedWarning inputLimit;
    final RateLimitedWarning outputLimit;
    final RateLimitedWarning lostRequests;
    final RateLimitedWarning unexpected;

    ClientWarnings(NodeRuntime runtime) {
        this.badRequest = new RateLimitedWarning(runtime, log, "Clients closed for a malformed or too large request");
        this.inputLimit = new RateLimitedWarning(runtime, log, "Clients closed because they send and do not read");
        this.outputLimit = new RateLimitedWarning(runtime, log, "Clients closed at their output limit");
        this.lostRequests = new RateLimitedWarning(runtime, log, "Clients that have gone without reading");
        this.unexpected = new RateLimitedWarning(runtime, log, "Clients closed after an unexpected error");
    }
}
