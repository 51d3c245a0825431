package dev.rondo.server.consensus.data;

import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names of the keys that may differ from the primary's, although this node has applied the same log. Either an
 * effect has failed and they are quarantined here, or the {@link Scrub} has found a difference. Loading the checkpoint
 * again would not help, as it does for dirty keys: the node would meet the same record again.
 *
 * <p>Thread-safe. One thread at a time changes it.
 */
final class SuspectKeys {
    /** The most keys without a quarantine. The next pass of the scrub finds the others again. */
    private static final int MAX_DIFFERENT = 100_000;

    private static final int MAX_ANNOUNCED_KEYS = 4096;
    private static final int MAX_ANNOUNCED_BYTES = 1 << 20;
    private static final Logger logger = LoggerFactory.getLogger(SuspectKeys.class);

    private final GroupKeys keys;
    private final Databases databases;
    private final Set<Key> names = ConcurrentHashMap.newKeySet();
    private final LongAdder failedRecords = new LongAdder();
    private final LongAdder differences = new LongAdder();
    private final LongAdder repaired = new LongAdder();

    SuspectKeys(GroupKeys keys) {
        this.keys = keys;
        this.databases = keys.databases();
    }

    /** A live view. */
    Set<Key> names() {
        return Collections.unmodifiableSet(names);
    }

    void add(byte[] name) {
        names.add(new Key(name));
    }

    /** Notes what a record has quarantined. No slot may be locked. Only the first fault of a repair is logged. */
    void add(WriteApplier.Damage damage) {
        if (damage.failure() != null) {
            failedRecords.increment();
            if (names.isEmpty()) {
                logger.error(
                        "A write of the log can't be replayed: {}. This node needs a repair of {}",
                        damage.failure(),
                        damage.keys().stream().limit(10).map(Ascii::quoted).toList());
            }
        }
        damage.keys().forEach(this::add);
        if (names.size() > 2 * (MAX_DIFFERENT + databases.memory().quarantined().keys())) {
            reset(); // most of them were deleted or overwritten
        }
    }

    /** Notes a key that the scrub has found to differ. */
    void differs(byte[] name) {
        if (names.isEmpty()) {
            logger.error(
                    "A key differs from that of the primary. This node needs a repair of {}", databases.forLog(name));
        }
        if (mayDiffer(name)) {
            differences.increment();
        }
    }

    /** Notes that a slot has more keys than the primary's. The scrub does not know which. */
    void hasSurplus(Slot slot) {
        logger.error(
                "Slot {} of database {} has keys that the primary lacks. This node needs a repair",
                slot.index(),
                slot.database());
        differences.increment();
    }

    /** Adds a key if there is room. Returns whether it is new. */
    boolean mayDiffer(byte[] name) {
        return names.size() < MAX_DIFFERENT && names.add(new Key(name));
    }

    void repaired(Key name) {
        if (names.remove(name)) {
            repaired.increment();
        }
    }

    /** Keeps exactly the quarantined keys. A checkpoint does not say whether the other nodes have their values. */
    void reset() {
        Set<Key> quarantined = new HashSet<>();
        new Quarantine(databases).forEach((slot, entry) -> {
            if (keys.has(slot.index())) {
                quarantined.add(new Key(entry.name()));
            }
        });
        names.addAll(quarantined);
        names.retainAll(quarantined);
    }

    /** A primary has nobody to ask. It appends some of its quarantined keys to the log, so that all nodes agree. */
    void announce(GroupLog log, long nowMs) {
        LongAdder bytes = new LongAdder();
        List<String> announced = new ArrayList<>();
        Iterator<Key> rest = names.iterator();
        for (int i = 0;
                i < MAX_ANNOUNCED_KEYS && bytes.sum() < MAX_ANNOUNCED_BYTES && rest.hasNext() && log.term() != null;
                i++) {
            new NamedSlots(keys).forEachEntry(rest.next(), (slot, entry) -> {
                if (Quarantine.valueOf(entry) != null) {
                    Effects restore = restoreOf(slot, entry);
                    log.append(restore, nowMs);
                    bytes.add(restore.sizeBytes());
                    announced.add(databases.forLog(entry.name()));
                }
            });
            rest.remove();
        }
        if (!announced.isEmpty()) {
            logger.error(
                    "{} keys are quarantined, because no node has their values. One is {}. See rondo admin quarantine",
                    announced.size(),
                    announced.get(0));
        }
    }

    private static Effects restoreOf(Slot slot, Entry entry) {
        byte[][] command = {
            Ascii.bytes("RESTORE"),
            entry.name(),
            Ascii.decimal(0),
            DumpPayload.of(entry.value()),
            Ascii.bytes("REPLACE")
        };
        Effects effects = new Effects();
        effects.begin(slot);
        effects.add(entry.version(), DatabaseEffects.of(entry.prefix(), command), slot.database());
        return effects;
    }

    long failedRecords() {
        return failedRecords.sum();
    }

    long differences() {
        return differences.sum();
    }

    long repairedKeys() {
        return repaired.sum();
    }
}
