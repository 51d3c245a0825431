package dev.rondo.server.types.hash;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reports changes of the fields of the command's key, as events and effects. The effects are always HSET, HDEL,
 * HPEXPIREAT and HPERSIST, which nodes of every version can apply.
 */
final class FieldChanges {
    private static final byte[] HSET = Ascii.bytes("HSET");
    private static final byte[] HDEL = Ascii.bytes("HDEL");
    private static final byte[] HPEXPIREAT = Ascii.bytes("HPEXPIREAT");
    private static final byte[] HPERSIST = Ascii.bytes("HPERSIST");
    private static final byte[] FIELDS = Ascii.bytes("FIELDS");

    private FieldChanges() {}

    static void deleted(Call call, Entry entry, List<byte[]> fields) {
        report(call, entry, "hdel", fields, deletion(call.argument(1), fields));
    }

    static void expiring(Call call, Entry entry, List<byte[]> fields, long atMs) {
        report(call, entry, "hexpire", fields, expiry(call, fields, atMs));
    }

    static void persisted(Call call, Entry entry, List<byte[]> fields) {
        report(
                call,
                entry,
                "hpersist",
                fields,
                effect(fields, HPERSIST, call.argument(1), FIELDS, Ascii.decimal(fields.size())));
    }

    private static void report(Call call, Entry entry, String event, List<byte[]> fields, byte[][] effect) {
        if (!fields.isEmpty()) {
            call.keys().changedOrEmptied(entry, EventClass.HASH, event, fields);
            call.effects().propagate(effect);
        }
    }

    /** Propagates alternating fields and values, and the expiries that these fields have in the hash. */
    static void propagateValues(Call call, HashValue hash, List<byte[]> pairs) {
        call.effects().propagate(effect(pairs, HSET, call.argument(1)));
        Map<Long, List<byte[]>> byExpiry = new HashMap<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            long atMs = hash.expiryOf(pairs.get(i));
            if (atMs != HashValue.NO_EXPIRY) {
                byExpiry.computeIfAbsent(atMs, any -> new ArrayList<>()).add(pairs.get(i));
            }
        }
        byExpiry.forEach((atMs, fields) -> call.effects().propagate(expiry(call, fields, atMs)));
    }

    /** The effect that deletes fields. */
    static byte[][] deletion(byte[] key, List<byte[]> fields) {
        return effect(fields, HDEL, key);
    }

    private static byte[][] expiry(Call call, List<byte[]> fields, long atMs) {
        return effect(fields, HPEXPIREAT, call.argument(1), Ascii.decimal(atMs), FIELDS, Ascii.decimal(fields.size()));
    }

    private static byte[][] effect(List<byte[]> end, byte[]... start) {
        byte[][] effect = Arrays.copyOf(start, start.length + end.size());
        for (int i = 0; i < end.size(); i++) {
            effect[start.length + i] = end.get(i);
        }
        return effect;
    }
}
