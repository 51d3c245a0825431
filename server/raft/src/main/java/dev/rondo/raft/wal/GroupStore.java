package dev.rondo.raft.wal;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.HardState;
import dev.rondo.raft.core.Output;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.core.StoredState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what the Raft groups of a node must remember. One thread at a time may write or read.
 *
 * <p>If a method fails, the node must stop: nobody knows what is on the disk, and a second attempt proves nothing.
 */
public interface GroupStore extends AutoCloseable {

    /** What to write. The records of a group take effect in the order in which they were written. */
    sealed interface Change permits Step, Checkpoint, Forget {
        int group();
    }

    /** The parts of an output that must be stored: hard state, restored checkpoint and entries, in this order. */
    record Step(int group, Output output) implements Change {
        /** The first step of a group that does not run, with a log that begins after a checkpoint. */
        public static Step beginning(int group, HardState hardState, Snapshot checkpoint) {
            return storing(group, hardState, checkpoint, List.of());
        }

        /** A further step of such a group. */
        public static Step appending(int group, List<Entry> entries) {
            return storing(group, null, null, entries);
        }

        private static Step storing(
                int group, @Nullable HardState hardState, @Nullable Snapshot restore, List<Entry> entries) {
            return new Step(
                    group,
                    new Output(0, 0, hardState, restore, entries, List.of(), List.of(), List.of(), 0, null, null));
        }
    }

    /**
     * A checkpoint counts from now on. The entries up to its index are no longer needed. The caller keeps the content
     * of the checkpoint, which must be on disk before.
     */
    record Checkpoint(int group, Snapshot snapshot) implements Change {}

    /** The node is no longer a member of the group, and forgets everything about it. */
    record Forget(int group) implements Change {}

    /** The entries after the checkpoint of a group. */
    record Size(long entries, long bytes) {}

    /**
     * What was stored when the store was opened, by group. It lacks the entries with commands; see {@link #read}.
     * Groups that were never stored are not in the map.
     */
    Map<Integer, StoredState> groups();

    /** Writes the records, and returns when they are on disk. One call costs one fsync, however many records it has. */
    void write(List<Change> records) throws IOException;

    /**
     * Reads a group's entries from an index on, until they reach a size.
     *
     * @return nothing if the index is not between the checkpoint and the end of the log
     */
    List<Entry> read(int group, long index, long maxBytes) throws IOException;

    /** The sizes after the last write, by group. Any thread may call it, and the result can change meanwhile. */
    Map<Integer, Size> sizes();

    @Override
    void close() throws IOException;
}
