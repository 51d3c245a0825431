package dev.rondo.server.command.admin;

import dev.rondo.server.datatype.Value;
import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.metrics.InfoSection;
import dev.rondo.server.metrics.InfoText;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * INFO keysizes: how many keys of each type have which length, in powers of two. It visits all served keys, so that
 * writes need not keep histograms. The caller must hold no lock of a slot, and must not be an event loop.
 */
final class KeySizes implements InfoSection {
    private static final List<String> TYPES = List.of("string", "list", "set", "zset", "hash");
    private static final List<String> FIELDS =
            List.of("strings_sizes", "lists_items", "sets_items", "zsets_items", "hashes_items");
    private static final List<String> UNITS = List.of("", "K", "M", "G", "T", "P", "E");
    private static final int BUCKETS_PER_LOCK = 64;

    private final Supplier<Databases> databases;

    KeySizes(Supplier<Databases> databases) {
        this.databases = databases;
    }

    @Override
    public String title() {
        return "Keysizes";
    }

    /** Requests take turns, so that together they use only one core. */
    @Override
    public synchronized void write(InfoText text) {
        for (Database database : databases.get().used()) {
            long[][] counts = new long[TYPES.size()][Long.SIZE];
            for (Slot slot = database.nextWithKeys(0); slot != null; slot = database.nextWithKeys(slot.index() + 1)) {
                visit(slot, database.filter(entry -> count(entry, counts)));
            }
            for (int type = 0; type < counts.length; type++) {
                String bins = format(counts[type]);
                if (!bins.isEmpty()) {
                    text.field("db" + database.number() + "_distrib_" + FIELDS.get(type), bins);
                }
            }
        }
    }

    private static void visit(Slot slot, Consumer<Entry> visitor) {
        long cursor = 0;
        do {
            slot.lock();
            try {
                int buckets = 0;
                do {
                    cursor = slot.isServed() ? slot.scan(cursor, visitor) : 0;
                } while (cursor != 0 && ++buckets < BUCKETS_PER_LOCK);
            } finally {
                slot.unlock();
            }
        } while (cursor != 0);
    }

    private static void count(Entry entry, long[][] counts) {
        int type = TYPES.indexOf(entry.type().redisName());
        if (type >= 0) {
            long length = type == 0 ? entry.string().length() : ((Value) entry.value()).size();
            counts[type][Long.SIZE - Long.numberOfLeadingZeros(length)]++;
        }
    }

    /** Names each bin by its least length: "0=1,4=7,2K=3". */
    private static String format(long[] counts) {
        StringJoiner bins = new StringJoiner(",");
        for (int bin = 0; bin < counts.length; bin++) {
            if (counts[bin] > 0) {
                int power = bin - 1;
                bins.add((bin == 0 ? "0" : (1 << (power % 10)) + UNITS.get(power / 10)) + "=" + counts[bin]);
            }
        }
        return bins.toString();
    }
}
