/**
 * Snapshots in Redis's RDB format, taken while clients go on writing.
 *
 * <p>{@code Snapshots} decides when to save. {@code KeyspaceSnapshot} keeps the state of one moment,
 * {@code SnapshotWriter} writes it to a file, and {@code SnapshotLoader} reads the file.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.persistence.snapshot;
