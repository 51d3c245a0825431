/** Commands on keys of any type. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.types.generic;
