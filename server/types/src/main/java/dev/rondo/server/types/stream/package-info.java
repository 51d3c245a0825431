/** Streams and their consumer groups. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.types.stream;
