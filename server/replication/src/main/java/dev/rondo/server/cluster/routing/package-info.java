/** Tells clients which node serves a slot. {@code SlotAuthority} says who decides that. */
@NullMarked
package dev.rondo.server.cluster.routing;

import org.jspecify.annotations.NullMarked;
