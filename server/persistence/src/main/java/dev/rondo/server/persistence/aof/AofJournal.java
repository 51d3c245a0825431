package dev.rondo.server.persistence.aof;

import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.Journal;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.persistence.aof.file.AofUnit;
import dev.rondo.server.persistence.aof.file.SlotAnnotation;
import dev.rondo.server.persistence.snapshot.BaseListener;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes every change of a cluster node's slots to its AOF, whatever made it: clients, a primary, a full sync
 * from another node, or a slot table. Before the effects of each change, a {@link SlotAnnotation} gives the position
 * that the slot has after it, so that the node can compare its replica with those of other nodes after a restart.
 *
 * <p>The AOF has only commands of Redis. Redis has none that removes all keys of a slot, so the AOF names these keys.
 */
public final class AofJournal implements Journal, BaseListener {
    /** The AOF. All methods are called under the lock of a slot, and neither block nor fail. */
    public interface Target {
        /** Whether the AOF is on. If not, nothing is appended. */
        boolean isOn();

        /** Appends a unit. Neither blocks nor fails. */
        void append(AofUnit unit);

        /**
         * Called when nobody knows what a fault has changed. The AOF gets a new base file soon.
         *
         * @return the number of the base file that will have the change
         */
        int requireNewBase();

        /** Whether the base file with this number, or a later one, is in use. */
        boolean hasBase(int number);

        /** The number of the last base file that was begun. */
        int beginnings();

        /** Sets who is told when the AOF gets a new base file. */
        void onNewBase(BaseListener listener);
    }

    private static final byte[] DEL = Ascii.bytes("DEL");

    /** A large string is written chunk by chunk, unless its key would take too much room in each APPEND. */
    private static final int MAX_REPEATED_KEY_BYTES = 4096;

    private static final byte[] APPEND = Ascii.bytes("APPEND");
    private static final byte[] SET = Ascii.bytes("SET");
    private static final byte[] EXPIRE_AT = Ascii.bytes("PXAT");
    private static final byte[] RESTORE = Ascii.bytes("RESTORE");
    private static final byte[] REPLACE = Ascii.bytes("REPLACE");
    private static final byte[] ABSOLUTE = Ascii.bytes("ABSTTL");

    /**
     * The version of a DEL for a key that no client has deleted, for example because another replica replaces this one.
     * It is older than every write, so that the deletion does not count when replicas are merged.
     */
    static final long NOBODY_DELETED = 1;

    /** The version of a DEL for a key that only the next base file has. It is older than every write too. */
    static final long LEFT_OUT = 2;

    /** A larger collection is compressed, because it must fit into one argument of a command. */
    private static final long MAX_UNCOMPRESSED_BYTES = 64L << 20;

    private final Target log;
    private final Keyspace keyspace;
    private final UnaryOperator<byte[][]> keysOf;
    private final SlotHistory history;
    private final ThreadLocal<Written> written = ThreadLocal.withInitial(Written::new);
    private final @Nullable String[] noted = new String[KeySlot.SLOTS]; // the terms in the AOF; guarded by slot locks
    private final int[] notedAfter = new int[KeySlot.SLOTS]; // the number of the base file before each note
    /**
     * For each slot that a script was changing at the moment of the last base file: the keys that the file has. The
     * effects of the script do not fit that state. So after the script, the AOF gets all keys of the slot instead. Null
     * for all other slots.
     */
    private final @Nullable List<byte[]>[] halfDone;

    private final AtomicInteger halfDoneSlots = new AtomicInteger(); // those that their scripts have not left yet

    /** For each slot, the number of the first base file that is complete after a fault; 0 if there was none. */
    private final int[] neededBase = new int[KeySlot.SLOTS];

    /** The same for values that were {@link #LEFT_OUT}. */
    private final int[] baseWithValues = new int[KeySlot.SLOTS];

    /**
     * Writes to an AOF.
     *
     * @param keysOf returns the stored keys of an effect; none for a command on the whole slot
     */
    public AofJournal(Target log, Keyspace keyspace, UnaryOperator<byte[][]> keysOf, SlotHistory history) {
        this.log = log;
        this.keyspace = keyspace;
        this.halfDone = noLists();
        this.keysOf = keysOf;
        this.history = history;
        keyspace.keepRemoved(log::isOn); // when the AOF is switched on, its base file lacks the keys removed before
        log.onNewBase(this);
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static @Nullable List<byte[]>[] noLists() {
        return new List[KeySlot.SLOTS];
    }

    @Override
    public void baseBegins() {
        for (int i = 0; i < KeySlot.SLOTS; i++) {
            Slot slot = keyspace.slot(i);
            if (slot.isHalfDone()) {
                boolean isKnown = halfDone[i] != null;
                halfDone[i] = allKeys(slot);
                if (!isKnown) {
                    halfDoneSlots.incrementAndGet();
                    slot.whenReleased(() -> scriptEnded(slot));
                }
            }
        }
    }

    @Override
    public boolean isBaseHalfDone() {
        return halfDoneSlots.get() > 0;
    }

    /** Called when a script has left the slot. If it had effects, {@link #applied} has written them. */
    private void scriptEnded(Slot slot) {
        try {
            if (halfDone[slot.index()] != null) {
                List<byte[]> removed = slot.deletions().takeRemoved();
                writeHalfDone(slot, removed == null ? List.of() : removed);
            }
        } finally {
            halfDoneSlots.decrementAndGet();
        }
    }

    private static List<byte[]> allKeys(Slot slot) {
        List<byte[]> keys = new ArrayList<>(slot.size());
        slot.forEach(entry -> keys.add(entry.key()));
        return keys;
    }

    /**
     * Writes all keys of a slot of which the AOF has only a part of a script's changes.
     *
     * @param changed keys that the script has perhaps deleted. Until the new base file is complete, a restart loads an
     *     older one, which may have them
     */
    private void writeHalfDone(Slot slot, List<byte[]> changed) {
        List<byte[]> inBase = Objects.requireNonNull(halfDone[slot.index()]);
        halfDone[slot.index()] = null;
        Changed unit = new Changed(note(slot, 0));
        unit.delete(NOBODY_DELETED, inBase);
        addStates(
                unit,
                slot,
                changed.stream().filter(key -> slot.find(key) == null).toList());
        addStates(unit, slot, allKeys(slot));
        log.append(unit);
    }

    /** Notes that the contents of slots are certain again, which a fault had made uncertain. */
    @Override
    public void baseIsInUse() {
        for (int i = 0; i < KeySlot.SLOTS; i++) {
            if (neededBase[i] != 0) { // read without the lock; a fault at this moment needs another base
                Slot slot = keyspace.slot(i);
                slot.lock();
                try {
                    completed(slot);
                } finally {
                    slot.unlock();
                }
            }
        }
    }

    @Override
    public void applied(Effects effects, long nowMs) {
        Slot slot = effects.slot();
        List<byte[]> removed = slot.deletions().takeRemoved();
        if (!log.isOn()) {
            return;
        }
        if (effects.isIncomplete()) {
            becameUncertain(slot);
        } else if (halfDone[slot.index()] != null) {
            writeHalfDone(slot, keysOf(effects, removed));
        } else if (removed != null) {
            log.append(withKeys(effects, removed, note(slot, nowMs)));
        } else {
            written.get().appendTo(log, effects, termToNote(slot), nowMs);
        }
    }

    private List<byte[]> keysOf(Effects effects, @Nullable List<byte[]> removed) {
        List<byte[]> keys = removed == null ? new ArrayList<>() : new ArrayList<>(removed);
        for (int i = 0; i < effects.size(); i++) {
            keys.addAll(List.of(keysOf.apply(effects.command(i))));
        }
        return keys;
    }

    /** Replaces the commands that remove all keys of the slot, or those of one database. */
    private AofUnit withKeys(Effects effects, List<byte[]> removed, SlotAnnotation note) {
        Changed unit = new Changed(note);
        for (int i = 0; i < effects.size(); i++) {
            byte[][] command = effects.command(i);
            if (DatabaseEffects.isFlush(command)) {
                unit.delete(
                        effects.version(i),
                        byDatabase(removed).getOrDefault(DatabaseEffects.databaseOf(command), List.of()));
            } else if (keysOf.apply(command).length > 0) {
                unit.add(effects.version(i), command);
            } else {
                unit.delete(effects.version(i), removed);
            }
        }
        return unit;
    }

    @Override
    public void replaced(Slot slot, long flushedUpTo, List<byte[]> keys) {
        List<byte[]> removed = slot.deletions().takeRemoved();
        if (!log.isOn()) {
            return;
        }
        Changed unit = new Changed(note(slot, 0)); // at time 0, so that no key expires in a replay
        if (removed != null) {
            byDatabase(removed).forEach((database, itsKeys) -> {
                long flushedAt = slot.deletions().flushedDatabases().getOrDefault(database, NOBODY_DELETED);
                unit.delete(Math.max(flushedAt, flushedUpTo), itsKeys);
            });
        }
        addStates(unit, slot, keys);
        log.append(unit);
    }

    /** Leaves a huge value to the next base file. A restart would have its commands in memory beside the value. */
    @Override
    public void arrived(Slot slot, byte[] key) {
        long maxBytes = Math.min(MAX_UNCOMPRESSED_BYTES, slot.memory().policy().maxAofPayloadBytes());
        if (!log.isOn() || Footprint.of(Objects.requireNonNull(slot.find(key))) <= maxBytes) {
            replaced(slot, 0, List.of(key));
            return;
        }
        int base = log.requireNewBase();
        neededBase[slot.index()] = base;
        baseWithValues[slot.index()] = base;
        Changed unit = new Changed(note(slot, 0));
        unit.delete(LEFT_OUT, List.of(key));
        log.append(unit);
    }

    @Override
    public boolean lacksValue(Slot slot) {
        return log.isOn() && !log.hasBase(baseWithValues[slot.index()]);
    }

    private static Map<Integer, List<byte[]>> byDatabase(List<byte[]> keys) {
        return keys.stream().collect(Collectors.groupingBy(StoredKey::databaseOf, TreeMap::new, Collectors.toList()));
    }

    /** Adds the present state of some keys. */
    private static void addStates(Changed unit, Slot slot, List<byte[]> keys) {
        for (byte[] key : keys) {
            Entry entry = slot.find(key);
            if (entry != null) {
                for (byte[][] command : commandsFor(StoredKey.nameOf(key), entry)) {
                    unit.add(entry.version(), DatabaseEffects.of(entry.prefix(), command));
                }
            } else if (!StoredKey.isWildcard(key)) { // the keys of a flush are among the removed ones
                unit.delete(Math.max(NOBODY_DELETED, slot.deletions().deletedAt(key)), List.of(key));
            }
        }
    }

    /** The commands that give a key its present value. A node that is being filled runs this for every key. */
    private static List<byte[][]> commandsFor(byte[] key, Entry entry) {
        Object value = entry.value();
        if (!StringValue.isString(value)) {
            byte[] expiry = Ascii.decimal(entry.hasExpiry() ? entry.expireAtMs() : 0);
            boolean isHuge = Footprint.of(entry) > MAX_UNCOMPRESSED_BYTES;
            byte[] payload = isHuge ? DumpPayload.of(value) : DumpPayload.uncompressed(value);
            return List.<byte[][]>of(new byte[][] {RESTORE, key, expiry, payload, REPLACE, ABSOLUTE});
        }
        List<byte[]> pieces =
                value instanceof ChunkedString string && string.isLarge() && key.length <= MAX_REPEATED_KEY_BYTES
                        ? string.sharePieces()
                        : List.of(StringValue.bytes(value));
        List<byte[][]> commands = new ArrayList<>(pieces.size());
        commands.add(
                entry.hasExpiry()
                        ? new byte[][] {SET, key, pieces.get(0), EXPIRE_AT, Ascii.decimal(entry.expireAtMs())}
                        : new byte[][] {SET, key, pieces.get(0)});
        for (int i = 1; i < pieces.size(); i++) {
            commands.add(new byte[][] {APPEND, key, pieces.get(i)});
        }
        return commands;
    }

    @Override
    public void cleared(Slot slot) {
        replaced(slot, 0, List.of());
    }

    @Override
    public void completed(Slot slot) {
        if (log.isOn()) {
            SlotAnnotation note = note(slot, 0);
            if (note.term() != null) {
                log.append(new Changed(note));
            }
        }
    }

    @Override
    public void becameUncertain(Slot slot) {
        slot.deletions().takeRemoved();
        if (log.isOn()) {
            neededBase[slot.index()] = log.requireNewBase();
            log.append(new Changed(note(slot, 0)));
        }
    }

    private SlotAnnotation note(Slot slot, long nowMs) {
        return new SlotAnnotation(
                slot.index(),
                termToNote(slot),
                slot.position().sequence(),
                slot.position().lastVersion(),
                nowMs);
    }

    /** Returns the term for the slot's next note, which must be appended; null if its last note has that term. */
    private @Nullable String termToNote(Slot slot) {
        int index = slot.index();
        String term = log.hasBase(neededBase[index]) ? history.termOf(slot) : null;
        String text = term == null ? SlotAnnotation.UNKNOWN : term;
        int base = log.beginnings();
        boolean isNew = notedAfter[index] != base || !text.equals(noted[index]);
        if (isNew) { // written only on change, against false sharing
            noted[index] = text;
            notedAfter[index] = base;
        }
        return isNew ? text : null;
    }

    /** The effects of a write, and the note on its locked slot. Reused; confined to one thread. */
    private static final class Written implements AofUnit, AofUnit.Note {
        private static final Effects NONE = new Effects();

        private Effects effects = NONE;
        private @Nullable String term;
        private long nowMs;

        void appendTo(Target log, Effects newEffects, @Nullable String newTerm, long newNowMs) {
            effects = newEffects;
            term = newTerm;
            nowMs = newNowMs;
            log.append(this);
            effects = NONE; // their arguments may be large
        }

        @Override
        public Note note() {
            return this;
        }

        @Override
        public int slot() {
            return effects.slot().index();
        }

        @Override
        public @Nullable String term() {
            return term;
        }

        @Override
        public long sequence() {
            return effects.slot().position().sequence();
        }

        @Override
        public long version() {
            return effects.slot().position().lastVersion();
        }

        @Override
        public long nowMs() {
            return nowMs;
        }

        @Override
        public int size() {
            return effects.size();
        }

        @Override
        public int database(int index) {
            return DatabaseEffects.databaseOf(effects.commandWithGap(index));
        }

        @Override
        public byte[][] command(int index) {
            return DatabaseEffects.commandOf(effects.commandWithGap(index));
        }

        @Override
        public BorrowedValue borrowed() {
            return effects.borrowed();
        }

        @Override
        public long version(int index) {
            long version = effects.version(index);
            return version == version() ? 0 : version;
        }
    }

    /** Commands that the AOF needs instead of those of a client. */
    private static final class Changed implements AofUnit {
        private final SlotAnnotation note;
        private final List<byte[][]> commands = new ArrayList<>();
        private final List<Long> versions = new ArrayList<>();

        Changed(SlotAnnotation note) {
            this.note = note;
        }

        void add(long version, byte[]... command) {
            commands.add(command);
            versions.add(version);
        }

        void delete(long version, List<byte[]> keys) {
            byDatabase(keys).forEach((database, itsKeys) -> {
                List<byte[]> command = new ArrayList<>(itsKeys.size() + 1);
                command.add(DEL);
                itsKeys.forEach(key -> command.add(StoredKey.nameOf(key)));
                add(version, DatabaseEffects.of(database, command.toArray(byte[][]::new)));
            });
        }

        @Override
        public SlotAnnotation note() {
            return note;
        }

        @Override
        public int size() {
            return commands.size();
        }

        @Override
        public int database(int index) {
            return DatabaseEffects.databaseOf(commands.get(index));
        }

        @Override
        public byte[][] command(int index) {
            return DatabaseEffects.commandOf(commands.get(index));
        }

        @Override
        public long version(int index) {
            long version = versions.get(index);
            return version == note.version() ? 0 : version;
        }
    }
}
