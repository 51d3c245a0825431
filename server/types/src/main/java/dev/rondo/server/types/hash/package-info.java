/** Hashes, and the expiry of their fields. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.types.hash;
