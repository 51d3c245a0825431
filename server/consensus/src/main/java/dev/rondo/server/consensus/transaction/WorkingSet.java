package dev.rondo.server.consensus.transaction;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotObserver;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Copies of the keys of a transaction, in slots that belong to nobody else. The transaction runs on them. The new
 * states of the keys that it has changed are its effects. So any command can be part of a transaction, and one that
 * fails halfway leaves nothing behind. Used by one thread at a time.
 */
final class WorkingSet {
    private static final byte[] RESTORE = Ascii.bytes("RESTORE");
    private static final byte[] REPLACE = Ascii.bytes("REPLACE");
    private static final byte[] ABSTTL = Ascii.bytes("ABSTTL");
    private static final byte[] DEL = Ascii.bytes("DEL");

    /** Notes the keys that change. */
    private static final class Changed implements SlotObserver {
        final Set<Key> keys = new LinkedHashSet<>();

        @Override
        public void touched(byte[] key) {
            keys.add(new Key(key));
        }

        @Override
        public void cleared() {
            throw new IllegalStateException("a transaction over several slots can't remove all keys");
        }
    }

    private final List<Reservation> reservations;
    private final Keyspace keyspace;
    private final Map<Key, Long> versions = new HashMap<>();
    private final List<Changed> changed = new ArrayList<>(); // in the order of the reservations

    WorkingSet(NodeRuntime runtime, List<Reservation> reservations, List<KeySnapshot> copies, DataTypes types) {
        this.reservations = reservations;
        this.keyspace = Keyspace.ofSlots(
                runtime,
                types,
                reservations.stream().mapToInt(Reservation::slot).toArray());
        for (KeySnapshot copy : copies) {
            versions.put(new Key(copy.key()), copy.version());
            if (copy.exists()) {
                add(copy);
            }
        }
        for (Reservation each : reservations) {
            Slot slot = keyspace.slot(each.slot());
            Changed changes = new Changed();
            slot.lock();
            try {
                slot.become(Slot.Role.PRIMARY, true);
                slot.listeners().observe(changes);
            } finally {
                slot.unlock();
            }
            changed.add(changes);
        }
    }

    private void add(KeySnapshot copy) {
        Slot slot = keyspace.slotOfStored(copy.key());
        slot.lock();
        try {
            Entry entry = slot.add(copy.key(), DumpPayload.parse(copy.payload(), keyspace.types()));
            slot.setExpiry(entry, copy.expireAtMs());
            slot.setVersion(entry, copy.version());
        } catch (RdbFormatException e) {
            throw new IllegalStateException("the copy of a key is damaged", e);
        } finally {
            slot.unlock();
        }
    }

    Keyspace keyspace() {
        return keyspace;
    }

    /** The versions that the keys had when they were copied. */
    Map<Key, Long> versions() {
        return versions;
    }

    /** The changes since the copies were made, only for slots that have changed. */
    List<SlotEffects> effects() {
        List<SlotEffects> effects = new ArrayList<>();
        for (int i = 0; i < reservations.size(); i++) {
            Reservation reservation = reservations.get(i);
            Slot slot = keyspace.slot(reservation.slot());
            List<byte[][]> commands = new ArrayList<>();
            slot.lock();
            try {
                changed.get(i).keys.forEach(key -> commands.add(effect(slot, key.bytes())));
            } finally {
                slot.unlock();
            }
            if (!commands.isEmpty()) {
                effects.add(new SlotEffects(reservation, commands));
            }
        }
        return effects;
    }

    private static byte[][] effect(Slot slot, byte[] key) {
        Entry entry = slot.find(key);
        if (entry == null) {
            return DatabaseEffects.of(StoredKey.databaseOf(key), DEL, StoredKey.nameOf(key));
        }
        byte[] expiry = Ascii.decimal(entry.hasExpiry() ? entry.expireAtMs() : 0);
        return DatabaseEffects.of(
                entry.prefix(), RESTORE, entry.name(), expiry, DumpPayload.of(entry.value()), REPLACE, ABSTTL);
    }
}
