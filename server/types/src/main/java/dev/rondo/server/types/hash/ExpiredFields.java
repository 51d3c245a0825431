package dev.rondo.server.types.hash;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Removes expired fields on a primary. Replicas get an HDEL, because they do not expire fields themselves. */
final class ExpiredFields {
    /** Maximum number of fields that are removed from a hash at once. */
    private static final int MAX_FIELDS = 256;

    private ExpiredFields() {}

    /** Removes the fields that have expired first, as far as the commit has room for their names. */
    static void removeEarliest(Call call, Slot home, Entry entry) {
        HashValue hash = (HashValue) entry.value();
        List<byte[]> removed = new ArrayList<>();
        while (removed.size() < MAX_FIELDS) {
            byte[] field = hash.firstExpired(call.expiryTimeMs());
            long keyBytes = removed.isEmpty() ? entry.name().length : 0;
            if (field == null || !call.maintenance().takeRoom(keyBytes + field.length)) {
                break;
            }
            hash.remove(field);
            removed.add(field);
        }
        report(call, home, entry, removed);
    }

    /**
     * Removes the expired ones among the fields that a command is about to change. They can still exist, because only a
     * limited number of fields is removed from a hash at once.
     *
     * @return the entry; null if the key does not exist, or no longer
     */
    static @Nullable Entry removeNamed(Call call, @Nullable Entry entry, List<byte[]> fields) {
        if (entry == null || call.mustObey() || entry.earliestPartExpiryMs() >= call.expiryTimeMs()) {
            return entry;
        }
        call.keys().slotOf(entry).changing(entry);
        HashValue hash = (HashValue) entry.value();
        List<byte[]> expired = new ArrayList<>();
        for (byte[] field : fields) {
            if (hash.isExpired(field, call.expiryTimeMs()) && hash.remove(field)) {
                expired.add(field);
            }
        }
        report(call, call.keys().slotOf(entry), entry, expired);
        return hash.isEmpty() ? null : entry;
    }

    private static void report(Call call, Slot home, Entry entry, List<byte[]> fields) {
        if (!fields.isEmpty()) {
            byte[][] effect = FieldChanges.deletion(entry.name(), fields);
            call.maintenance().removedParts(home, entry, EventClass.HASH, "hexpired", fields, effect);
        }
    }
}
