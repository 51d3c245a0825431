/**
 * Sentinel's protocol, as a view of the group. Read {@code SentinelView} first, then {@code SentinelCommand} and {@code
 * SentinelHandler}.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.relay.sentinel;
