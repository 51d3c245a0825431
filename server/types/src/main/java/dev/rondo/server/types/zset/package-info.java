/** Sorted sets. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.types.zset;
