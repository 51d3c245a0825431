/**
 * Values that are too large for one record of a full sync, and travel in pieces. {@code LargeValues} decides when they
 * are sent, and {@code ArrivingValue} puts them together.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.replication.large;
