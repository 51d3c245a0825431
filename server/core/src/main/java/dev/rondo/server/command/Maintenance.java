package dev.rondo.server.command;

import dev.rondo.server.datatype.Value;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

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

    private record Place(Slot slot, Key key) {}

    private final Call call;
    private final EffectBudget budget;
    /** The keys from which this call has removed some expired parts, but not all. */
    private Set<Place> partlyExpired = new HashSet<>();

    Maintenance(Call call, EffectBudget budget) {
        this.budget = budget;
        this.call = call;
    }

    /** Called when the next request, transaction or script begins. */
    void begin() {
        if (!partlyExpired.isEmpty()) {
            partlyExpired = new HashSet<>(); // a set never shrinks
        }
    }

    /**
     * Whether this node makes these changes in a slot. A replica gets them as effects. A write
     * makes them even if its term has just ended, or it would add a second entry beside an expired one.
     */
    public boolean isAllowed(Slot home) {
        return home.isPrimary()
                && (!call.databases().keepsExpired() || call.spec().is(Flag.WRITE));
    }

    /** Takes room for names of this size in the effect of a change that can wait. Returns false if it must wait. */
    public boolean takeRoom(long nameBytes) {
        return budget.tryMaintain(nameBytes + DEL.length);
    }

    /**
     * Removes an expired entry, or the expired parts of its value. Active expiry finds again what this commit has no
     * room for. This node must be the primary of the slot.
     */
    public void removeAny(Slot home, Entry entry) {
        if (entry.isExpired(call.expiryTimeMs())) {
            if (takeRoom(entry.name().length)) {
                remove(home, entry);
            } else {
                home.expireLater(entry);
            }
        } else if (entry.earliestPartExpiryMs() < call.expiryTimeMs() && removeParts(home, entry)) {
            home.expireLater(entry);
        }
    }

    /** Removes an expired entry, after the caller has got room for that. This node must be the primary of the slot. */
    public void remove(Slot home, Entry entry) {
        byte[] key = entry.key();
        call.effects().changing(home);
        home.remove(entry, entry.version());
        home.listeners().expired(key, call.callerOrNull());
        call.stats().expired++;
        call.events().publish(EventClass.EXPIRED, "expired", home, entry);
        call.effects().addMaintenance(home, entry, DEL, entry.name());
    }

    /** Evicts an entry to make room for others. This node must be the primary of the slot. */
    public void evict(Slot home, Entry entry) {
        byte[] key = entry.key();
        call.effects().changing(home);
        home.remove(entry, entry.version());
        home.listeners().touched(key);
        call.stats().evicted++;
        call.events().publish(EventClass.EVICTED, "evicted", home, entry);
        call.effects().addMaintenance(home, entry, DEL, entry.name());
    }

    /**
     * Called when the current command has computed something from an entry and stored it there. Replicas run the same
     * command.
     */
    public void completed(Entry entry) {
        Slot home = call.keys().slotOf(entry);
        home.changed(entry);
        home.listeners().touched(entry.key(), call.callerOrNull());
        if (!call.isApplying()) {
            call.effects().addMaintenance(home, entry, call.arguments());
        }
    }

    /**
     * Removes expired parts of a value, but only once in a call. A command can look its key up several times, and the
     * key must not vanish in between: replicas would get that removal before the command. This node must be the
     * primary.
     *
     * @return whether the key still exists
     */
    boolean removePartsOnce(Slot home, Entry entry) {
        Place place = new Place(home, new Key(entry.key()));
        if (partlyExpired.contains(place)) {
            return true;
        }
        boolean exists = removeParts(home, entry);
        if (exists && entry.earliestPartExpiryMs() < call.expiryTimeMs()) {
            partlyExpired.add(place);
        }
        return exists;
    }

    private boolean removeParts(Slot home, Entry entry) {
        call.effects().changing(home);
        home.changing(entry);
        ((TypeDefinition<?>) entry.type()).removeExpiredParts(call, home, entry);
        return !((Value) entry.value()).isEmpty();
    }

    /**
     * Must be called after expired parts of a value were removed, such as fields of a hash. Sends all notifications,
     * and removes the key if the value is empty.
     *
     * @param effect the command that removes the same parts on a replica
     */
    public void removedParts(Slot home, Entry entry, EventClass of, String event, List<byte[]> parts, byte[][] effect) {
        call.effects().addMaintenance(home, entry, effect);
        call.stats().expiredParts += parts.size();
        home.changed(entry);
        call.events().publish(of, event, home, entry, parts);
        if (((Value) entry.value()).isEmpty()) {
            home.remove(entry, entry.version());
            call.events().publish(EventClass.GENERIC, "del", home, entry);
        }
        home.listeners().touched(entry.key(), call.callerOrNull());
    }
}
