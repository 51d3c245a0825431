package dev.rondo.server.replication.protocol;

import dev.rondo.server.commit.Journal;
import dev.rondo.server.keyspace.Slot;
import java.util.ArrayList;
import java.util.List;

/** Collects the keys that were replaced by states from another node, and reports them to the journal. */
public final class ReplacedKeys {
    private final List<byte[]> keys = new ArrayList<>();
    private long flushedUpTo;
    private long newest;

    /** Adds a state that was applied to the slot. */
    public void add(KeyState state) {
        newest = Math.max(newest, state.version());
        if (state.isFlush()) {
            flushedUpTo = Math.max(flushedUpTo, state.version());
        } else {
            keys.add(state.key());
        }
    }

    /** The newest version among the states; 0 if there were none. */
    public long newest() {
        return newest;
    }

    /** Reports the keys to the journal. The (locked) slot must already have its new sequence number and version. */
    public void tell(Journal journal, Slot slot) {
        journal.replaced(slot, flushedUpTo, keys);
    }
}
