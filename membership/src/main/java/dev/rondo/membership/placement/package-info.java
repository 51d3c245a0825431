/**
 * Decides which nodes own which slots. This package uses no network.
 *
 * <p>{@code TablePlanner} makes the next {@code SlotTable} from the reports of the nodes, and {@code MoveRules} says
 * how slots move. Read the subpackages first, in this order: {@code table}, {@code ring}, {@code report},
 * {@code failover}.
 */
@NullMarked
package dev.rondo.membership.placement;

import org.jspecify.annotations.NullMarked;
