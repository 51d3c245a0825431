package dev.rondo.server.types.hash;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;

/** Removes expired fields on a primary. Replicas get an HDEL, because they do not expire fields themselves. */
final class ExpiredFields {
    private static final byte[] HDEL = Ascii.bytes("HDEL");

    /** Maximum number of fields that are removed from a hash at once. */
    private static final int MAX_FIELDS = 256;

    private ExpiredFields() {}

    /** Removes the fields that have expired first. */
    static void removeEarliest(Call call, Slot home, Entry entry) {
        report(call, home, entry, ((HashValue) entry.value()).removeExpired(call.expiryTimeMs(), MAX_FIELDS));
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
    static boolean removeNamed(Call call, Entry entry, int from, int to, int step) {
        if (call.mustObey() || entry.earliestPartExpiryMs() >= call.expiryTimeMs()) {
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
        report(call, call.slotOf(entry), entry, expired);
        return !hash.isEmpty();
    }

    private static void report(Call call, Slot home, Entry entry, List<byte[]> fields) {
        if (!fields.isEmpty()) {
            List<byte[]> effect = new ArrayList<>(List.of(HDEL, entry.name()));
            effect.addAll(fields);
            call.maintenance().removedParts(home, entry, EventClass.HASH, "hexpired", effect.toArray(new byte[0][]));
        }
    }
}
