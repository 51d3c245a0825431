package dev.rondo.server.command;

import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.pubsub.EventClass;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.hash.HashValue;
import java.util.ArrayList;
import java.util.List;

/**
 * Changes that a primary makes without a write of a client. It removes expired keys and hash fields when a {@link Call}
 * finds them, evicts keys, and stores estimates. Each change is an effect of its own, which precedes the effects of the
 * command. Replicas need these effects, because they do not expire keys by their own clocks.
 *
 * <p>These changes do not make a key newer, neither here nor on a replica. The entry keeps the version of its last
 * write, and a deletion has the version of the deleted entry. Otherwise the changes of a node that was cut off would
 * win over writes that the other nodes have accepted in the meantime.
 */
public final class Maintenance {
    private static final byte[] DEL = Ascii.bytes("DEL");
    private static final byte[] HDEL = Ascii.bytes("HDEL");
    /** Maximum number of fields that are removed from a hash at once. */
    private static final int MAX_FIELDS = 256;

    private final Call call;

    Maintenance(Call call) {
        this.call = call;
    }

    /**
     * Removes an expired entry, or the expired fields of its hash. Some fields may be left for the next call. This node
     * must be the primary of the slot.
     */
    public void removeAny(Slot home, Entry entry) {
        if (entry.isExpired(call.expiryTimeMs())) {
            remove(home, entry);
        } else if (entry.earliestPartExpiryMs() < call.expiryTimeMs()) {
            removeFields(home, entry);
        }
    }

    /** Removes an expired entry. This node must be the primary of the slot. */
    void remove(Slot home, Entry entry) {
        byte[] key = entry.key();
        call.changing(home);
        home.remove(key, entry.version());
        home.expired(key, call.callerOrNull());
        call.stats().expired++;
        call.event(EventClass.EXPIRED, "expired", home, key);
        call.addMaintenance(home, entry, DEL, key);
    }

    /** Evicts an entry to make room for others. This node must be the primary of the slot. */
    public void evict(Slot home, Entry entry) {
        byte[] key = entry.key();
        call.changing(home);
        home.remove(key, entry.version());
        home.touched(key);
        call.stats().evicted++;
        call.event(EventClass.EVICTED, "evicted", home, key);
        call.addMaintenance(home, entry, DEL, key);
    }

    /**
     * Called when the current command has computed something from an entry and stored it there. Replicas run the same
     * command.
     */
    public void completed(Entry entry) {
        Slot home = call.slotOf(entry);
        home.changed(entry);
        home.touched(entry.key(), call.callerOrNull());
        if (!call.isApplying()) {
            call.addMaintenance(home, entry, call.arguments());
        }
    }

    /**
     * Removes expired fields of a hash. Returns whether the key still exists. This node must be the primary of the
     * slot.
     */
    boolean removeFields(Slot home, Entry entry) {
        call.changing(home);
        home.changing(entry);
        HashValue hash = (HashValue) entry.value();
        return removed(home, entry, hash, hash.removeExpired(call.expiryTimeMs(), MAX_FIELDS));
    }

    /**
     * Removes the expired ones among the fields that a command is about to change. They can still exist, because only a
     * limited number of fields is removed from a hash at once.
     *
     * @param from the index of the first field among the arguments
     * @param to the end of the arguments with fields, exclusive
     * @param step the distance between two fields
     * @return whether the key still exists
     */
    public boolean removeNamedFields(Entry entry, int from, int to, int step) {
        if (call.isApplying() || entry.earliestPartExpiryMs() >= call.expiryTimeMs()) {
            return true;
        }
        call.slotOf(entry).changing(entry);
        HashValue hash = (HashValue) entry.value();
        List<byte[]> expired = new ArrayList<>();
        for (int i = from; i < to; i += step) {
            byte[] field = call.argument(i);
            if (hash.isExpired(field, call.expiryTimeMs()) && hash.remove(field)) {
                expired.add(field);
            }
        }
        return removed(call.slotOf(entry), entry, hash, expired);
    }

    /**
     * Propagates the removal of hash fields and sends all notifications. Removes the key if the hash is empty. Returns
     * whether the key still exists.
     */
    private boolean removed(Slot home, Entry entry, HashValue hash, List<byte[]> fields) {
        if (!fields.isEmpty()) {
            List<byte[]> effect = new ArrayList<>(List.of(HDEL, entry.key()));
            effect.addAll(fields);
            call.addMaintenance(home, entry, effect.toArray(new byte[0][]));
            home.changed(entry);
            call.event(EventClass.HASH, "hexpired", home, entry.key());
            if (hash.size() == 0) {
                home.remove(entry.key(), entry.version());
                call.event(EventClass.GENERIC, "del", home, entry.key());
            }
            home.touched(entry.key(), call.callerOrNull());
        }
        return hash.size() > 0;
    }
}
