/** The AOF of a node: what it gets, how it is loaded, and when it is rewritten. */
@NullMarked
package dev.rondo.server.persistence.aof;

import org.jspecify.annotations.NullMarked;
