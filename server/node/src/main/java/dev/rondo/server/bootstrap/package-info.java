/** Puts the parts of a node together, starts them and stops them. */
@NullMarked
package dev.rondo.server.bootstrap;

import org.jspecify.annotations.NullMarked;
