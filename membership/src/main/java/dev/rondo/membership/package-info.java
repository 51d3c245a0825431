/**
 * Decides which nodes are in the cluster and which of them own which slots. This package uses no network.
 *
 * <p>{@link dev.rondo.membership.HashRing} computes the ideal owners, and {@link dev.rondo.membership.TablePlanner}
 * makes the next {@link dev.rondo.membership.SlotTable} from the reports of the nodes
 * ({@link dev.rondo.membership.SlotReport}). {@link dev.rondo.membership.bus.Cluster} connects the nodes and runs the
 * planner.
 *
 * <p>Reading order: {@code NodeId}, {@code Member}, {@code SlotTable}, {@code Assignment}, {@code HashRing},
 * {@code Holdings}, {@code SlotReport}, {@code Succession}, {@code MoveRules}, {@code TablePlanner}.
 */
@NullMarked
package dev.rondo.membership;

import org.jspecify.annotations.NullMarked;
