/** The types that came with Redis 8, a folder for each module. They use only the seam for types. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.modules;
