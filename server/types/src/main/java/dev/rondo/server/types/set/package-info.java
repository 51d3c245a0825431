/** Sets. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.types.set;
