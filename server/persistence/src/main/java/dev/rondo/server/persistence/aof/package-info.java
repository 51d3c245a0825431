/**
 * The append-only file (AOF) of a node.
 *
 * <p>{@code Aof} gets the effects of all writes. {@code AofRewrites} replaces them by a new snapshot, and
 * {@code AofCommits} lets replies wait for the disk. On a cluster node, {@code AofJournal} says what the AOF gets, and
 * {@code AofSlotLoader} loads it.
 */
@NullMarked
package dev.rondo.server.persistence.aof;

import org.jspecify.annotations.NullMarked;
