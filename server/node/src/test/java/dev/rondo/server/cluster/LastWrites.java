package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.resp.Ascii;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Expected contents of a slot after all sides have merged: for each key, the write with the highest version. */
public final class LastWrites {
    private static final String ABSENT = "(absent)";

    /** The last write of a key. If two sides wrote with the same version, either value is correct. */
    private static final class Last {
        long version;
        final Set<String> values = new HashSet<>();

        void note(long newVersion, String value) {
            if (newVersion > version) {
                version = newVersion;
                values.clear();
            }
            if (newVersion == version) {
                values.add(value);
            }
        }
    }

    private final Map<String, Last> lasts = new HashMap<>();
    private final Last flush = new Last();
    private final Map<Integer, Long> flushedDatabases = new HashMap<>();

    /** Records a transaction that one side has run. */
    public void note(List<byte[][]> commands, Map<String, String> before, Slot slot) {
        Map<String, String> after = SimulatedCommands.contents(slot);
        long version = slot.position().lastVersion();
        if (commands.stream().anyMatch(command -> Ascii.string(command[0]).equals("FLUSH"))) {
            flush.note(version, ABSENT);
        }
        Set<String> keys = new HashSet<>(before.keySet());
        keys.addAll(after.keySet());
        for (byte[][] command : commands) {
            if (DatabaseEffects.isFlush(command)) {
                flushedDatabases.merge(DatabaseEffects.databaseOf(command), version, Math::max);
            }
            for (byte[] key : SimulatedCommands.keysOf(command)) {
                if (slot.find(key) == null
                        && slot.deletions().deletedAt(key) == version) { // even if the transaction wrote it
                    lasts.computeIfAbsent(Ascii.string(key), k -> new Last()).note(version, ABSENT);
                }
            }
        }
        for (String key : keys) {
            if (!after.getOrDefault(key, "").equals(before.getOrDefault(key, ""))) {
                lasts.computeIfAbsent(key, k -> new Last()).note(version, after.getOrDefault(key, ABSENT));
            }
        }
    }

    /** Records that one side has evicted the last write of a key. After that, the key may be there or not. */
    public void noteEviction(Entry entry) {
        Last last = lasts.get(Ascii.string(entry.key()));
        if (last != null && last.version == entry.version()) {
            last.values.add(ABSENT);
        }
    }

    public void check(Map<String, String> contents, String where) {
        contents.keySet()
                .forEach(key -> assertTrue(lasts.containsKey(key), () -> key + " was never written, " + where));
        lasts.forEach((key, last) -> {
            String value = contents.getOrDefault(key, ABSENT);
            int database = StoredKey.databaseOf(Ascii.bytes(key));
            long flushedAt = Math.max(flush.version, flushedDatabases.getOrDefault(database, 0L));
            boolean flushed = flushedAt >= last.version && value.equals(ABSENT);
            boolean right = flushedAt <= last.version && last.values.contains(value);
            assertTrue(
                    flushed || right,
                    () -> key + " is " + value + ", not one of " + last.values + " at " + last.version + ", flushed at "
                            + flushedAt + ", " + where);
        });
    }
}
