/** Lists. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.types.list;
