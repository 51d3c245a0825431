package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Request;
import java.util.List;

/**
 * Replies that break a guarantee.
 *
 * @param requests those of the round that may have run, without its final read; once for each slot of the round
 * @param fromNs when the round began
 * @param noticedNs when the reply came that shows the anomaly, or a later time
 * @param errorMs how far a key has missed its deadline; 0 for other anomalies
 * @param copy the node whose own copy shows the anomaly, or {@link Request#UNKNOWN_NODE}
 * @param words what is wrong, and then all requests and replies of the round, one in each line
 */
public record Anomaly(
        Guarantee broken, List<Request> requests, long fromNs, long noticedNs, long errorMs, int copy, String words) {}
