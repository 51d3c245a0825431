package dev.rondo.server.persistence.snapshot;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.KeyCounts;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.memory.SnapshotBudget;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.RdbFileWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * All keys of a node, or those of some slots, as they were at one moment, while clients go on changing them. Redis gets
 * the same from fork(). Here, each slot copies a key before the first change of it, until the file has the slot.
 *
 * <p>The file gets the copies first, after each part of a slot. So only those of the last milliseconds need memory.
 * If the file is slower than the changes, the {@link SnapshotBudget} bounds them.
 */
final class KeyspaceSnapshot {

    /**
     * The keys of one database.
     *
     * @param slots those that are not written yet; null for each of the others
     * @param copies keys that have changed since the start, and are not written yet
     */
    private record DatabaseSnapshot(
            int number, long keys, long expiring, List<@Nullable SlotSnapshot> slots, Queue<EncodedKeys.Copy> copies) {}

    private final NodeRuntime runtime;
    private final boolean hasVersions;
    private final Dialect dialect;
    private final List<DatabaseSnapshot> databases = new ArrayList<>();
    private final AtomicLong keysWritten = new AtomicLong();
    private final SnapshotBudget.Account account;

    private KeyspaceSnapshot(boolean hasVersions, Dialect dialect, NodeMemory memory) {
        this.runtime = memory.runtime();
        this.dialect = dialect;
        this.hasVersions = hasVersions;
        this.account = memory.snapshotBudget().open(this::drop);
    }

    /**
     * Takes the snapshot. Locks every slot, which takes a millisecond or more for each database.
     *
     * @param hasVersions whether the file needs the versions of the keys
     * @param then runs at the same moment, with every slot locked; must not block
     */
    static KeyspaceSnapshot take(Databases databases, boolean hasVersions, Runnable then) {
        return take(databases, hasVersions, Dialect.RONDO, Keyspace::slots, then);
    }

    /** As the other method, for the slots that {@code choice} returns for each locked keyspace. */
    static KeyspaceSnapshot take(
            Databases databases,
            boolean hasVersions,
            Dialect dialect,
            Function<Keyspace, List<Slot>> choice,
            Runnable then) {
        KeyspaceSnapshot snapshot = new KeyspaceSnapshot(hasVersions, dialect, databases.memory());
        databases.withAll(all -> {
            SlotLocks locks = new SlotLocks();
            all.forEach(locks::addAll);
            locks.lock();
            try {
                all.forEach(each -> snapshot.add(choice.apply(each)));
                then.run();
            } catch (RuntimeException | Error e) {
                snapshot.drop();
                throw e;
            } finally {
                locks.unlock();
            }
        });
        return snapshot;
    }

    /**
     * Takes the snapshot of a range of slots in all databases. Returns null if a script has changed one of them and has
     * not ended, or if {@code moment} returns false.
     *
     * @param endSlot the first slot after the range
     * @param moment runs with these slots locked; must not block
     */
    static @Nullable KeyspaceSnapshot ofRange(
            Databases databases, int firstSlot, int endSlot, boolean hasVersions, BooleanSupplier moment) {
        AtomicReference<@Nullable KeyspaceSnapshot> taken = new AtomicReference<>();
        databases.withAll(all -> {
            SlotLocks locks = new SlotLocks();
            all.forEach(each -> locks.addRange(each, firstSlot, endSlot));
            locks.lock();
            try {
                if (locks.all().stream().noneMatch(Slot::isHalfDone) && moment.getAsBoolean()) {
                    KeyspaceSnapshot snapshot = new KeyspaceSnapshot(hasVersions, Dialect.RONDO, databases.memory());
                    taken.set(snapshot);
                    all.forEach(each -> snapshot.add(each.slots().subList(firstSlot, endSlot)));
                }
            } catch (RuntimeException | Error e) {
                Optional.ofNullable(taken.get()).ifPresent(KeyspaceSnapshot::drop);
                throw e;
            } finally {
                locks.unlock();
            }
        });
        return taken.get();
    }

    /** Adds each database that has keys in some slots of one keyspace. */
    private void add(List<Slot> all) {
        if (!all.isEmpty()) {
            Slot any = all.get(0);
            any.keyCounts().used().forEach(counts -> add(any.database() + counts.prefix(), counts, all));
        }
    }

    private void add(int database, KeyCounts.OfDatabase counts, List<Slot> all) {
        long keys = 0;
        long expiring = 0;
        List<@Nullable SlotSnapshot> slots = new ArrayList<>();
        Queue<EncodedKeys.Copy> copies = new ConcurrentLinkedQueue<>();
        for (Slot slot : all) {
            if (counts.keys(slot.index()) > 0) { // an empty slot had nothing, whatever it gets later
                slots.add(new SlotSnapshot(slot, counts.prefix(), dialect, copies::add, account));
                keys += counts.keys(slot.index());
                expiring += counts.expiring(slot.index());
            }
        }
        databases.add(new DatabaseSnapshot(database, keys, expiring, slots, copies));
    }

    /** Throws {@link SnapshotMemoryException} if the snapshot was given up. */
    void checkMemory() {
        if (account.isGivenUp()) {
            throw new SnapshotMemoryException();
        }
    }

    /** The number of keys. */
    long keys() {
        return databases.stream().mapToLong(DatabaseSnapshot::keys).sum();
    }

    /** The number of keys that were written so far. Any thread may ask. */
    long keysWritten() {
        return keysWritten.get();
    }

    /**
     * Writes all keys.
     *
     * @param delayMicros time to wait after each key
     */
    void write(RdbFileWriter file, boolean compresses, int delayMicros) throws IOException {
        Output output = new Output(file, new EncodedKeys(compresses, hasVersions, dialect));
        for (DatabaseSnapshot database : databases) {
            for (int i = 0; i < database.slots.size(); i++) {
                SlotSnapshot slot = database.slots.get(i);
                if (slot != null) {
                    output.select(database);
                    slot.write(output.encoded, output);
                    output.pass();
                    database.slots.set(i, null); // it may have large values that were removed meanwhile
                    keysWritten.addAndGet(slot.keys());
                    runtime.pause(TimeUnit.MICROSECONDS.toNanos((long) delayMicros * slot.keys()));
                }
            }
        }
        output.pass();
        checkMemory();
        output.encoded.writeTo(file);
    }

    /** Writes keys to the file, and those first that need memory until they are written. */
    private final class Output implements SlotSnapshot.Output {
        private final RdbFileWriter file;
        private final EncodedKeys encoded; // keys of the selected database
        private @Nullable DatabaseSnapshot selected;

        Output(RdbFileWriter file, EncodedKeys encoded) {
            this.file = file;
            this.encoded = encoded;
        }

        /** Begins or continues the keys of a database. */
        void select(DatabaseSnapshot next) throws IOException {
            if (selected == null || next.number != selected.number) {
                encoded.writeTo(file);
                file.database(next.number, next.keys, next.expiring);
                selected = next;
            }
        }

        @Override
        public void pass() throws IOException {
            DatabaseSnapshot present = selected;
            encoded.writeIfEnough(file);
            for (DatabaseSnapshot each : databases) {
                while (!each.copies.isEmpty()) {
                    select(each); // if this fails, drop() must still find the copy
                    checkMemory();
                    EncodedKeys.Copy copy = each.copies.poll();
                    if (copy != null) { // otherwise another thread has just dropped the snapshot
                        account.advanced(Math.max(copy.ownBytes(), encoded.add(copy, file)));
                    }
                    encoded.writeIfEnough(file);
                }
            }
            if (present != null) {
                select(present);
            }
        }
    }

    /** Frees the slots and copies that are not written yet. Any thread may call it if the snapshot is given up. */
    void drop() {
        for (DatabaseSnapshot database : databases) {
            for (SlotSnapshot slot : database.slots) {
                if (slot != null) {
                    slot.drop();
                }
            }
            for (EncodedKeys.Copy copy = database.copies.poll(); copy != null; copy = database.copies.poll()) {
                copy.release();
            }
        }
        account.close();
    }
}
