/**
 * Puts the parts that run requests together, for a node in any form. Start with {@code Engine}; {@code ClientService}
 * adds the port and the regular tasks.
 */
@NullMarked
package dev.rondo.server.engine;

import org.jspecify.annotations.NullMarked;
