/**
 * What a node keeps on disk: snapshots in Redis's RDB format, and the append-only log. {@link
 * dev.rondo.server.persistence.Storage} is the entry.
 *
 * <ul>
 *   <li>{@code Snapshots} decides when to save the keys. {@code SnapshotWriter} writes a file, {@code KeyspaceSnapshot}
 *       keeps the state of one moment for it, and {@code SnapshotLoader} reads it.
 *   <li>{@code Aof} gets the effects of all writes. {@code AofRewrites} replaces them by a new snapshot, and
 *       {@code AofCommits} lets replies wait for the disk.
 *   <li>On a cluster node, {@code AofJournal} says what the log gets, and {@code AofSlotLoader} loads it.
 * </ul>
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.persistence.snapshot;
