/** The configuration: the directives of redis.conf with their names and defaults, and Rondo's own directives. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.config;
