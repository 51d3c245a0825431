/** Publish and subscribe: channels, patterns and shard channels, their subscribers, and the delivery of messages. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.pubsub;
