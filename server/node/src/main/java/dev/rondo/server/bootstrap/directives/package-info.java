/** Makes the directives of the configuration take effect. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.bootstrap.directives;
