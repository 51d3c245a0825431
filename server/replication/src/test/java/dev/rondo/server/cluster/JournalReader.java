package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.Journal;
import dev.rondo.server.datatype.DataType;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.SelectiveRemoval;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StoredKey;
import java.util.List;

/** Keeps a second copy of a node's slots from the journal alone. So it detects changes that bypass the journal. */
public final class JournalReader implements Journal {
    private final Keyspace copies;

    public JournalReader(Keyspace copies) {
        this.copies = Locked.lock(copies);
    }

    @Override
    public void applied(Effects effects, long nowMs) {
        Slot copy = copies.slot(effects.slot().index());
        boolean becameUncertain = effects.isIncomplete();
        for (int i = 0; i < effects.size(); i++) {
            becameUncertain |= !SimulatedCommands.run(copy, effects.version(i), effects.command(i));
        }
        copy.reclaim(); // it is never unlocked
        if (becameUncertain) {
            becameUncertain(effects.slot());
        }
    }

    @Override
    public void replaced(Slot slot, long flushedUpTo, List<byte[]> keys) {
        Slot copy = copies.slot(slot.index());
        if (flushedUpTo != 0) {
            SelectiveRemoval.flushUpTo(copy, flushedUpTo);
        }
        for (byte[] key : keys) {
            if (StoredKey.isWildcard(key)) {
                SelectiveRemoval.flushUpTo(
                        copy, StoredKey.databaseOf(key), slot.deletions().deletedAt(key));
            }
            copy.remove(key, 0);
            Entry entry = slot.find(key);
            if (entry != null) {
                take(copy, entry);
            }
        }
    }

    private static void take(Slot copy, Entry entry) {
        Entry taken = copy.add(entry.key(), DataType.copy(entry.value()));
        copy.setExpiry(taken, entry.expireAtMs());
        copy.setVersion(taken, entry.version());
    }

    @Override
    public void cleared(Slot slot) {
        copies.slot(slot.index()).clear();
    }

    @Override
    public void becameUncertain(Slot slot) {
        cleared(slot);
        slot.forEach(entry -> take(copies.slot(slot.index()), entry));
    }

    /** Fails if the contents of the locked slot differ from the copy made from the journal. */
    public void check(Slot slot) {
        assertEquals(
                SimulatedCommands.contents(slot),
                SimulatedCommands.contents(copies.slot(slot.index())),
                () -> "the journal of slot " + slot.index());
    }
}
