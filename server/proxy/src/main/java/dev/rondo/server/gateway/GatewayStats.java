package dev.rondo.server.gateway;

import dev.rondo.server.metrics.InfoText;
import java.util.concurrent.atomic.LongAdder;

/** Counters of a gateway, for INFO. Thread-safe. */
final class GatewayStats {
    final LongAdder clients = new LongAdder();
    final LongAdder links = new LongAdder();
    /** Links that could not be established. */
    final LongAdder failedLinks = new LongAdder();

    final LongAdder forwarded = new LongAdder();
    /** Requests that were sent again, because the first node did not serve the slot or was gone. */
    final LongAdder repeated = new LongAdder();
    /** Writes with an unknown outcome. */
    final LongAdder uncertain = new LongAdder();
    /** Requests that found no node in time. */
    final LongAdder givenUp = new LongAdder();

    void write(InfoText text) {
        text.field("gateway_clients", clients.sum())
                .field("gateway_links", links.sum())
                .field("gateway_links_failed", failedLinks.sum())
                .field("gateway_forwarded", forwarded.sum())
                .field("gateway_repeated", repeated.sum())
                .field("gateway_uncertain", uncertain.sum())
                .field("gateway_given_up", givenUp.sum());
    }
}
