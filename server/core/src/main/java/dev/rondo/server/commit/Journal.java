package dev.rondo.server.commit;

import dev.rondo.server.keyspace.Slot;
import java.util.List;

/**
 * Receives every change of a slot's contents, whatever caused it: clients, a primary, a full sync, a merge or the slot
 * table. An observer that repeats these changes has the same contents at any time. The methods are called under the
 * slot's lock, in the order of the changes. The slot already has the sequence number and version of the change. The
 * methods must neither block nor fail.
 */
public interface Journal {
    /** Ignores all changes. */
    Journal NONE = new Journal() {
        @Override
        public void applied(Effects effects, long nowMs) {}

        @Override
        public void replaced(Slot slot, long flushedUpTo, List<byte[]> keys) {}

        @Override
        public void cleared(Slot slot) {}

        @Override
        public void becameUncertain(Slot slot) {}
    };

    /**
     * Called after commands have changed the slot.
     *
     * @param effects commands that make the same changes to a replica. The object is reused after the call. If it is
     *     {@linkplain Effects#isIncomplete incomplete}, any key of the slot may have changed
     * @param nowMs the time at which the commands ran
     */
    void applied(Effects effects, long nowMs);

    /**
     * Called after keys have got new values or were removed. The slot shows their present state.
     *
     * @param flushedUpTo all other keys written before this version were removed; 0 if none were
     * @param keys stored keys. A wildcard among them means a FLUSHDB, with the version of its deletion
     */
    void replaced(Slot slot, long flushedUpTo, List<byte[]> keys);

    /** As {@link #replaced}, for a large value of a full sync. See {@link #lacksValue}. */
    default void arrived(Slot slot, byte[] key) {
        replaced(slot, 0, List.of(key));
    }

    /**
     * Whether a restart would lose a value that has {@link #arrived}. The slot must not move here meanwhile.
     * Needs no lock.
     */
    default boolean lacksValue(Slot slot) {
        return false;
    }

    /** Called after all keys of the slot were removed. */
    void cleared(Slot slot);

    /**
     * Called when the contents of the slot have become complete or have got another position in its history, without a
     * change of any key. It may also be called after other changes.
     */
    default void completed(Slot slot) {}

    /** Called after a fault has aborted a change, so that any key of the slot may have changed. */
    void becameUncertain(Slot slot);

    /** Returns a journal that passes each change to {@code first}, then to {@code second}. */
    static Journal both(Journal first, Journal second) {
        if (second == NONE) {
            return first;
        }
        return new Journal() {
            @Override
            public void applied(Effects effects, long nowMs) {
                first.applied(effects, nowMs);
                second.applied(effects, nowMs);
            }

            @Override
            public void replaced(Slot slot, long flushedUpTo, List<byte[]> keys) {
                first.replaced(slot, flushedUpTo, keys);
                second.replaced(slot, flushedUpTo, keys);
            }

            @Override
            public void arrived(Slot slot, byte[] key) {
                first.arrived(slot, key);
                second.arrived(slot, key);
            }

            @Override
            public boolean lacksValue(Slot slot) {
                return first.lacksValue(slot) || second.lacksValue(slot);
            }

            @Override
            public void cleared(Slot slot) {
                first.cleared(slot);
                second.cleared(slot);
            }

            @Override
            public void becameUncertain(Slot slot) {
                first.becameUncertain(slot);
                second.becameUncertain(slot);
            }

            @Override
            public void completed(Slot slot) {
                first.completed(slot);
                second.completed(slot);
            }
        };
    }
}
