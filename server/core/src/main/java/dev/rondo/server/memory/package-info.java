/**
 * How much memory a node uses, and what that allows. It knows nothing of keys. In reading order:
 *
 * <ul>
 *   <li>{@code MemoryUsage} counts the bytes, and {@code MemoryLimits} keeps the limits.
 *   <li>{@code MemoryPolicy} compares the two. It answers each question of the kind "is there room for this?".
 *   <li>{@code MemoryReservations}, {@code SyncBudget} and {@code SnapshotBudget} keep account of memory that is taken
 *       for a while, within what the policy allows.
 * </ul>
 */
@NullMarked
package dev.rondo.server.memory;

import org.jspecify.annotations.NullMarked;
