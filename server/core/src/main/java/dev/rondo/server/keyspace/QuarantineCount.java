package dev.rondo.server.keyspace;

import dev.rondo.server.datatype.QuarantinedValue;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Counts the keys with a {@link QuarantinedValue}. Commands look for one only if any exists. Thread-safe. */
public final class QuarantineCount {
    private final Map<Records, Integer> bySlot = new ConcurrentHashMap<>();
    private final AtomicLong keys = new AtomicLong();

    public long keys() {
        return keys.get();
    }

    /** Whether a locked slot has such a key. */
    public boolean isIn(Slot slot) {
        return bySlot.containsKey(slot.records());
    }

    /** Notes that a key has got a value (1) or lost it (-1). */
    void count(Records owner, @Nullable Object value, int more) {
        if (value instanceof QuarantinedValue) {
            bySlot.merge(owner, more, (before, added) -> before + added == 0 ? null : before + added);
            keys.addAndGet(more);
        }
    }

    void cleared(Records owner) {
        Integer count = bySlot.remove(owner);
        if (count != null) {
            keys.addAndGet(-count);
        }
    }
}
