package dev.rondo.compat.chaos.scenario;

/**
 * Replies that break a guarantee.
 *
 * @param fromNs when the round began, as {@link System#nanoTime}
 * @param toNs when it ended, without its final read
 * @param words what is wrong, and then all requests and replies of the round, one in each line
 */
public record Anomaly(Guarantee broken, long fromNs, long toNs, String words) {}
