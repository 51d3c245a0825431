package dev.rondo.server.bootstrap.recovery;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.consensus.data.GroupReplica;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Gives quarantined keys their last known values, and names them for the operator. For one thread. */
final class Salvage {
    /** No client waits and no request carries a last value here, so it can be far larger than on a node. */
    private static final int MAX_KEPT_BYTES = 1 << 30;

    private record Name(int database, Key key) {}

    private final List<String> findings = new ArrayList<>();

    /** The quarantines that have begun here. The log can replace them by those of a node, which keeps less. */
    private final Map<Name, QuarantinedValue> own = new HashMap<>();

    /** Begins a replay into empty databases. */
    Quarantine quarantineOf(Databases databases) {

        return new Quarantine(
                databases,
                MAX_KEPT_BYTES,
                (database, name, value) -> own.put(new Name(database, new Key(name)), value));
    }

    /** Names the keys that the scrub has found to differ, unless they are quarantined. Must precede the release. */
    void suspect(Databases databases, Set<Key> names) {
        Set<Key> different = new HashSet<>(names);
        new Quarantine(databases).forEach((slot, entry) -> different.remove(new Key(entry.name())));
        if (different.remove(GroupReplica.UNKNOWN_KEYS)) {
            findings.add("A write whose keys are unknown could not be replayed, so any key may be wrong.");
        }
        different.forEach(name -> findings.add("The key " + Ascii.quoted(name.bytes(), Integer.MAX_VALUE)
                + " may be wrong, because its replay differs from the value that the primary had."));
    }

    /** Ends all quarantines. */
    void release(Databases databases) {
        new Quarantine(databases).forEach((slot, entry) -> {
            int database = slot.database() + entry.prefix();
            QuarantinedValue value = fullest(database, entry);
            Object last = lastValue(value, databases.types());
            findings.add("The key " + Ascii.quoted(entry.name(), Integer.MAX_VALUE) + " of database "
                    + database
                    + (last == null
                            ? " is missing"
                            : " has its last known value, without " + value.skipped() + " writes")
                    + ", because " + value.reason() + ".");
            slot.setState(entry.key(), last, value.last().expireAtMs());
        });
    }

    private QuarantinedValue fullest(int database, Entry entry) {
        QuarantinedValue stored = requireNonNull(Quarantine.valueOf(entry));
        QuarantinedValue kept = own.getOrDefault(new Name(database, new Key(entry.name())), stored);
        boolean isSameFault = kept.reason().equals(stored.reason()) && kept.skipped() == stored.skipped();
        return isSameFault && stored.last().payload().length == 0 ? kept : stored;
    }

    /** Null if there was none, or if the failed write has left it unusable. */
    private static @Nullable Object lastValue(QuarantinedValue value, DataTypes types) {
        try {
            byte[] payload = value.last().payload();
            return payload.length == 0 ? null : DumpPayload.parse(payload, types);
        } catch (RdbFormatException e) {
            return null;
        }
    }

    /** A sentence for each key. */
    List<String> findings() {
        return List.copyOf(findings);
    }
}
