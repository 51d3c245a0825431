package dev.rondo.server.persistence.snapshot;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.config.Config;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotReservation;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The function libraries and the slots that this node serves, at one moment, as a plain RDB file. It has no replicas,
 * and never a slot in the middle of a script or transaction. For one thread, which must close it.
 */
public final class ServedSnapshot implements AutoCloseable {
    /** Marks the file of a cluster node. It follows the label. */
    static final String OF_CLUSTER = "rondo-cluster-node";

    private static final int MARK_WITHIN_BYTES = 64;
    private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int MAX_ATTEMPTS = 10;
    private static final long RETRY_MS = 1000;

    private final SnapshotSource source;
    private final Dialect dialect;
    private final BitSet slots = new BitSet();
    private final KeyspaceSnapshot keys;
    private List<byte[]> libraries = List.of();
    private int rdbVersion = RdbWriter.VERSION;
    private boolean lacksBusySlots;
    private long atMs;
    private long changes;

    private ServedSnapshot(
            Databases databases, SnapshotSource source, Dialect dialect, BitSet wanted, Consumer<BitSet> moment) {
        this.dialect = dialect;
        this.source = source;
        this.keys = KeyspaceSnapshot.take(databases, false, dialect, keyspace -> choose(keyspace, wanted), () -> {
            libraries = source.libraries();
            atMs = source.nowMs();
            changes = source.changes();
            moment.accept(slots);
        });
    }

    private List<Slot> choose(Keyspace locked, BitSet wanted) {
        List<Slot> chosen = new ArrayList<>();
        for (Slot slot : locked.slots()) {
            if (!wanted.get(slot.index()) || !slot.isServed()) {
                continue;
            }
            if (source.history() != null && isBusy(slot, locked.runtime().nanoTime())) {
                lacksBusySlots = true;
                continue;
            }
            chosen.add(slot);
            slots.set(slot.index());
            if (slot.mayHaveExpiringParts()) {
                rdbVersion = RdbWriter.VERSION_WITH_NEW_TYPES;
            }
        }
        return chosen;
    }

    private static boolean isBusy(Slot slot, long nowNs) {
        SlotReservation reservation = slot.slotReservation();
        return reservation != null
                && slot.isServed()
                && (reservation.mayHaveChanges() || reservation.mayLackWrites(nowNs));
    }

    /**
     * Takes the wanted slots that this node serves. If scripts use some of them, new requests wait for up to 0.2 s.
     *
     * @param moment gets the slots of each attempt while they are locked. The last call counts. Must not block
     * @return null if a slot is still busy then. Its script may go on to write to any of the other slots
     */
    public static @Nullable ServedSnapshot take(
            Databases databases, SnapshotSource source, Dialect dialect, BitSet wanted, Consumer<BitSet> moment)
            throws InterruptedException {
        NodeRuntime runtime = databases.runtime();
        if (source.history() == null) {
            ServedSnapshot[] taken = new ServedSnapshot[1];
            source.betweenScripts(() -> taken[0] = new ServedSnapshot(databases, source, dialect, wanted, moment));
            return taken[0];
        }
        long startNs = runtime.nanoTime();
        try {
            while (true) {
                List<Slot> busy = wanted.stream()
                        .mapToObj(databases.get(0)::slot)
                        .filter(slot -> isBusy(slot, runtime.nanoTime()))
                        .toList();
                boolean isLast = runtime.nanoTime() - startNs > MAX_PAUSE_NS
                        || busy.stream().anyMatch(ServedSnapshot::isOverdue);
                if (busy.isEmpty()) {
                    ServedSnapshot taken = new ServedSnapshot(databases, source, dialect, wanted, moment);
                    if (!taken.lacksBusySlots) {
                        return taken;
                    }
                    taken.close();
                }
                if (isLast) {
                    return null;
                }
                source.pauseRequests(true);
                runtime.sleep(TimeUnit.MILLISECONDS.toNanos(1));
            }
        } finally {
            source.pauseRequests(false);
        }
    }

    private static boolean isOverdue(Slot slot) {
        SlotReservation reservation = slot.slotReservation();
        return reservation != null && reservation.isOverdue();
    }

    /** Takes all slots that this node serves, or fails. */
    public static ServedSnapshot takeAll(Databases databases, SnapshotSource source)
            throws IOException, InterruptedException {
        return takeAll(databases, source, Dialect.RONDO, slots -> {});
    }

    /** As the other method. See {@link #take} for {@code moment}. */
    public static ServedSnapshot takeAll(
            Databases databases, SnapshotSource source, Dialect dialect, Consumer<BitSet> moment)
            throws IOException, InterruptedException {
        BitSet all = new BitSet();
        all.set(0, KeySlot.SLOTS);
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            ServedSnapshot taken = take(databases, source, dialect, all, moment);
            if (taken != null) {
                return taken;
            }
            databases.runtime().sleep(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
        }
        throw new IOException("a script or transaction keeps a slot for too long");
    }

    /** Whether the file exists, and a cluster node has written it with this class. */
    public static boolean isOfClusterNode(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Ascii.string(in.readNBytes(MARK_WITHIN_BYTES)).contains(OF_CLUSTER);
        }
    }

    /** Writes the RDB file, once. Returns its size in bytes. */
    public long write(WritableByteChannel to, Config config) throws IOException {
        RdbFileWriter file = new RdbFileWriter(to, rdbVersion, dialect);
        FileFormat.SNAPSHOT.writeLabel(file::aux);
        if (source.history() != null) {
            file.aux(OF_CLUSTER, "1");
        }
        SnapshotWriter.writeFacts(file, atMs);
        libraries.forEach(file::function);
        keys.write(file, config.get(Config.RDB_COMPRESSION), config.get(Config.RDB_KEY_SAVE_DELAY));
        return file.finish();
    }

    public BitSet slots() {
        return (BitSet) slots.clone();
    }

    public long keys() {
        return keys.keys();
    }

    public long keysWritten() {
        return keys.keysWritten();
    }

    /** Throws {@link SnapshotMemoryException} if the snapshot was given up. */
    public void checkMemory() {
        keys.checkMemory();
    }

    KeyspaceSnapshot keyspace() {
        return keys;
    }

    SnapshotWriter.Result result(long bytes) {
        return new SnapshotWriter.Result(keys(), bytes, changes, atMs);
    }

    @Override
    public void close() {
        keys.drop();
    }
}
