package dev.rondo.server.persistence.snapshot;

import dev.rondo.server.keyspace.KeySlot;
import java.util.BitSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The slots that a Valkey was importing when it saved a file. Their keys are left out, as Valkey hides them. That does
 * not apply if an AOF or a replication stream follows, because it completes or removes them. For one thread.
 */
public final class ImportingSlots {
    private static final Logger log = LoggerFactory.getLogger(ImportingSlots.class);

    private final BitSet slots = new BitSet();

    public void add(int first, int last) {
        log.warn(
                "The slots {} to {} are skipped: they were still moving, and their old owner had the keys",
                first,
                last);
        slots.set(first, last + 1);
    }

    public boolean contains(byte[] key) {
        return !slots.isEmpty() && slots.get(KeySlot.of(key));
    }
}
