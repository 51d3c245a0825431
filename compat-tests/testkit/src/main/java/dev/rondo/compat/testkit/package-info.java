/** Real servers as child processes on loopback: redis-server, Rondo nodes and clusters of them. */
@NullMarked
package dev.rondo.compat.testkit;

import org.jspecify.annotations.NullMarked;
