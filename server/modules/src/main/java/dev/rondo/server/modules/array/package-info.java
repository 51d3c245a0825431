/** The sparse arrays of Redis 8.8. Start with {@link dev.rondo.server.modules.array.ArrayValue}. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.modules.array;
