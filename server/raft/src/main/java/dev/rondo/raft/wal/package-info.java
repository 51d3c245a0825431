/**
 * What the Raft groups of a node keep on disk, and the byte forms of their messages.
 *
 * <p>{@link dev.rondo.raft.wal.GroupStore} is what a node needs of its disk. {@link
 * dev.rondo.raft.wal.WriteAheadLog} is one log for all groups. Reading order: {@code RaftCodec} and {@code
 * WalRecords} have the forms of the data, {@code SegmentWriter} and {@code SegmentReader} those of the files, {@code
 * WalIndex} knows which records are still needed, and {@code WalRecovery} reads a WAL at the start. {@link
 * dev.rondo.raft.wal.PacketCodec} is for the network.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.raft.wal;
