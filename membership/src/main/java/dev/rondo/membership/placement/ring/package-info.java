/** Computes the ideal owners of each slot from weights and zones. */
@NullMarked
package dev.rondo.membership.placement.ring;

import org.jspecify.annotations.NullMarked;
