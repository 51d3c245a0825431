/**
 * Decides which nodes are in the cluster and which of them own which slots. This package uses no network.
 *
 * <p>{@link dev.rondo.membership.placement.ring.HashRing} computes the ideal owners, and {@link
 * dev.rondo.membership.placement.TablePlanner} makes the next {@link dev.rondo.membership.placement.table.SlotTable}
 * from the reports of the nodes ({@link dev.rondo.membership.placement.report.SlotReport}). {@link
 * dev.rondo.membership.group.Cluster} connects the nodes and runs the planner.
 *
 * <p>Reading order: {@code NodeId}, {@code Member}, {@code SlotTable}, {@code Assignment}, {@code HashRing},
 * {@code SlotInventory}, {@code SlotReport}, {@code FailoverPolicy}, {@code MoveRules}, {@code TablePlanner}.
 */
@NullMarked
package dev.rondo.membership.placement;

import org.jspecify.annotations.NullMarked;
