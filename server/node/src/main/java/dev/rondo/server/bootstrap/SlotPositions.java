package dev.rondo.server.bootstrap;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.keyspace.Slot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The positions of a sharded node's slots, for its files. Those are opened before the streams that keep them exist. */
final class SlotPositions implements SlotHistory {
    private volatile @Nullable SlotHistory keeper;

    /** Must be called before any file is read or written. */
    void keptBy(SlotHistory other) {
        keeper = other;
    }

    @Override
    public @Nullable String termOf(Slot slot) {
        return requireNonNull(keeper).termOf(slot);
    }

    @Override
    public void restore(Slot slot, String term) {
        requireNonNull(keeper).restore(slot, term);
    }

    @Override
    public void lose(Slot slot, List<byte[]> keys) {
        requireNonNull(keeper).lose(slot, keys);
    }
}
