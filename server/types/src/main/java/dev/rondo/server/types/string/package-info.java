/** The commands on strings, also as counters, bitmaps and HyperLogLogs. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.types.string;
