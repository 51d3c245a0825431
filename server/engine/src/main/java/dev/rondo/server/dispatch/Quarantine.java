package dev.rondo.server.dispatch;

import dev.rondo.runtime.Guard;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyUse;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.QuarantineCount;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.rdb.DumpPayload;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a write that can't be replayed from spreading wrong values. Its keys get a {@link QuarantinedValue}. One rule
 * then holds for clients and for replays: a command may delete or overwrite such a key, and nothing else.
 *
 * <p>Thread-safe. The caller holds the locks of the command's slots.
 */
public final class Quarantine {
    /** The largest last value that a node keeps. One request must be able to carry it. */
    public static final int MAX_KEPT_BYTES = 32 << 20;

    private static final Logger log = LoggerFactory.getLogger(Quarantine.class);

    /** Gets each value that {@link #isolate} stores. */
    public interface Observer {
        void isolated(int database, byte[] name, QuarantinedValue value);
    }

    /** A {@link KeyUse} in the databases of this node. */
    private record LocalKey(Database database, byte[] name, boolean isWrite, boolean needsValue) {
        Slot slot() {
            return database.keyspace().slotOf(name);
        }

        @Nullable Entry entry() {
            return slot().find(database.keyOf(name));
        }
    }

    private final Databases databases;
    private final QuarantineCount count;
    private final long maxKeptBytes;
    private final Observer observer;

    public Quarantine(Databases databases) {
        this(databases, MAX_KEPT_BYTES, (database, name, value) -> {});
    }

    public Quarantine(Databases databases, long maxKeptBytes, Observer observer) {
        this.observer = observer;
        this.databases = databases;
        this.count = databases.memory().quarantined();
        this.maxKeptBytes = maxKeptBytes;
    }

    /** Whether this node has no quarantined key. */
    public boolean isEmpty() {
        return count.keys() == 0;
    }

    /**
     * Rejects a client's command that needs the value of a quarantined key. A request over several slots runs on
     * copies. They may come from other nodes, and have a count of their own.
     */
    void check(Call call) {
        boolean hasAny = call.keyspace().memory().quarantined().keys() > 0;
        if (hasAny && !isExempt(call) && blocks(call.database(), call.spec(), call.argumentsWithGap())) {
            throw new CommandException(Errors.QUARANTINED);
        }
    }

    /** The commands of a script are checked one by one. DUMP shows skipped effects, which can name other keys. */
    private static boolean isExempt(Call call) {
        CommandSpec spec = call.spec();
        return !spec.is(Flag.WRITE) && !spec.is(Flag.READONLY)
                || spec.categories().contains(Category.SCRIPTING)
                || spec.name().equals("type")
                || spec.name().equals("dump") && call.mayReadAnyKey();
    }

    /** Whether the result of an effect depends on a quarantined key. */
    public boolean blocks(int database, CommandSpec spec, byte[][] effect) {
        return count.keys() > 0 && blocks(database(database), spec, effect);
    }

    private boolean blocks(Database selected, CommandSpec spec, byte[][] command) {
        return usesOf(selected, spec, command).stream().anyMatch(use -> use.needsValue && valueOf(use.entry()) != null);
    }

    /**
     * Quarantines the keys that an effect writes, and returns their names.
     *
     * @param isSkipped whether the keys lack the effect
     */
    public List<byte[]> isolate(int database, CommandSpec spec, byte[][] effect, String reason, boolean isSkipped) {
        Set<Object> seen = new HashSet<>();
        List<LocalKey> written = usesOf(database(database), spec, effect).stream()
                .filter(use -> use.isWrite && seen.add(List.of(use.database, new Key(use.name))))
                .toList();
        for (LocalKey use : written) {
            Entry entry = use.entry();
            QuarantinedValue value = valueOf(entry);
            if (value == null || isSkipped) {
                value = value == null ? new QuarantinedValue(reason, lastStateOf(entry)) : value;
                value = isSkipped ? value.skipping(effect, QuarantinedValue.MAX_SKIPPED_BYTES / written.size()) : value;
                use.slot().setState(use.database.keyOf(use.name), value, Entry.NO_EXPIRY);
                observer.isolated(use.database.number(), use.name, value);
            }
        }
        return written.stream().map(LocalKey::name).toList();
    }

    private QuarantinedValue.LastState lastStateOf(@Nullable Entry entry) {
        if (entry == null || entry.unpacked() instanceof Value collection && collection.isEmpty()) {
            return QuarantinedValue.LastState.MISSING;
        }
        try {
            byte[] payload = Footprint.of(entry) <= maxKeptBytes ? DumpPayload.of(entry.value()) : null;
            if (payload != null && payload.length <= maxKeptBytes) {
                return new QuarantinedValue.LastState(true, payload, entry.expireAtMs());
            }
        } catch (RuntimeException | OutOfMemoryError e) { // the failed effect may have left it half changed
            Guard.tell(log, "The last value of a quarantined key can't be kept", e);
        }
        return QuarantinedValue.LastState.LOST;
    }

    /** Visits all quarantined keys. It locks one slot at a time, and the visitor may replace the key. */
    public void forEach(BiConsumer<Slot, Entry> visitor) {
        for (Keyspace keyspace : databases.existing()) {
            for (Slot slot = keyspace.nextWithKeys(0);
                    slot != null && count.keys() > 0;
                    slot = keyspace.nextWithKeys(slot.index() + 1)) {
                forEachIn(slot, visitor);
            }
        }
    }

    private void forEachIn(Slot slot, BiConsumer<Slot, Entry> visitor) {
        slot.lock();
        try {
            if (count.isIn(slot)) {
                Stream.of(slot.snapshot())
                        .filter(entry -> valueOf(entry) != null)
                        .forEach(entry -> visitor.accept(slot, entry));
            }
        } finally {
            slot.unlock();
        }
    }

    /** Null if the key is missing or not quarantined. */
    public static @Nullable QuarantinedValue valueOf(@Nullable Entry entry) {
        return entry != null && entry.unpacked() instanceof QuarantinedValue value ? value : null;
    }

    private Database database(int number) {
        return new Database(databases.get(number), number);
    }

    private List<LocalKey> usesOf(Database selected, CommandSpec spec, byte[][] command) {
        List<LocalKey> uses = new ArrayList<>();
        for (KeyUse key : KeyUse.of(selected.number(), spec, command)) {
            if (key.database() < databases.capacity()) {
                boolean isHere = databases.isSharded() || key.database() == selected.number();
                Keyspace keyspace = isHere ? selected.keyspace() : databases.get(key.database());
                uses.add(new LocalKey(
                        new Database(keyspace, key.database()), key.name(), key.isWrite(), key.needsValue()));
            }
        }
        return uses;
    }
}
