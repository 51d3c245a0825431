package dev.rondo.server.consensus.data;

import dev.rondo.server.datatype.PieceReader;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.replication.protocol.KeyState;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the dirty and the suspect keys of a replica by those of the primary. The work depends on these keys, and not
 * on the size of the data set.
 *
 * <ol>
 *   <li>The replica sends some of their names to the primary.
 *   <li>The primary appends a header to the log. It stands for the values at exactly that place.
 *   <li>The pieces of the values follow, among other writes. The replica holds those writes back.
 *   <li>The replica stores each key when it is whole. It then applies the writes, and asks again while keys are left.
 * </ol>
 *
 * <p>Any node that needs a key takes it from any answer, also when it replays its log after a restart.
 *
 * <p>The methods that change keys must run one at a time, ahead of scripts. The others are thread-safe.
 */
final class RepairReceiver {
    static final int MAX_KEYS = 4096;
    private static final int MAX_REQUEST_BYTES = 256 << 10;

    /** A node loads its checkpoint after so many answers without a new minimum of dirty keys. */
    private static final int MAX_ANSWERS_WITHOUT_PROGRESS = 5;

    /** An answer is given up after so many ticks without a piece, which is five seconds. */
    private static final int MAX_SILENT_TICKS = 50;

    /** The pause after a failed answer doubles up to so many ticks, which is five minutes. */
    private static final int MAX_PAUSE_TICKS = 3000;

    private static final Logger logger = LoggerFactory.getLogger(RepairReceiver.class);

    private final Databases databases;
    private final NamedSlots named;
    private final GroupLog log;
    private final SuspectKeys suspects;
    private final Consumer<EffectsRecord> writes;
    private final AtomicInteger silentTicks = new AtomicInteger();
    private volatile @Nullable Arrival arrival;
    private volatile int pauseTicks;
    private int fewestKeys = Integer.MAX_VALUE;
    private int answersWithoutProgress;

    /** @param writes applies the writes that were held back */
    RepairReceiver(GroupKeys keys, GroupLog log, SuspectKeys suspects, Consumer<EffectsRecord> writes) {
        this.databases = keys.databases();
        this.named = new NamedSlots(keys);
        this.log = log;
        this.suspects = suspects;
        this.writes = writes;
    }

    /** Whether this node lacks something of the log up to its offset. */
    boolean isNeeded() {
        return isReceiving() || !log.dirtyKeys().isEmpty() || !suspects.names().isEmpty();
    }

    /** Whether an answer has begun, so that writes are held back. */
    boolean isReceiving() {
        return arrival != null;
    }

    /** Called ten times a second. */
    void tick() {
        silentTicks.updateAndGet(ticks -> Math.min(ticks + 1, MAX_PAUSE_TICKS));
    }

    /** Whether the primary seems to have given up the present answer. */
    boolean isStalled() {
        return silentTicks.get() > MAX_SILENT_TICKS;
    }

    /** False for some time after a failed answer. The next one may fail too, and each takes room in all logs. */
    boolean mayAsk() {
        return silentTicks.get() >= pauseTicks;
    }

    /** The message for the primary, which begins with the group. It can be repeated at any time. */
    byte[] request(int group) {
        RecordWriter request = new RecordWriter().begin((byte) group).number(log.offset());
        Iterator<Key> keys = (log.dirtyKeys().isEmpty() ? suspects.names() : log.dirtyKeys()).iterator();
        for (int i = 0; i < MAX_KEYS && keys.hasNext() && request.size() < MAX_REQUEST_BYTES; i++) {
            request.bytes(keys.next().bytes());
        }
        return request.content();
    }

    void begin(LogRecord.Repair header) {
        end();
        Arrival begun = new Arrival(header.keys());
        if (!begun.wanted.isEmpty()) {
            arrival = begun;
            databases.source(header.source());
            begun.storeWholeKeys();
            progressed(begun);
        }
    }

    void add(LogRecord.Pieces pieces) {
        Arrival present = arrival;
        if (present != null) {
            RecordReader fields = pieces.fields();
            while (fields.hasMore() && !present.wanted.isEmpty()) {
                present.add(fields.bytes(), fields.number() != 0);
            }
            progressed(present);
        }
    }

    private void progressed(Arrival present) {
        silentTicks.set(0);
        if (present.wanted.isEmpty()) {
            end();
        }
    }

    /** Keeps the record of a write until the present answer has ended. Returns false if there is no such answer. */
    boolean holds(ByteBuffer write) {
        Arrival present = arrival;
        if (present == null) {
            return false;
        }
        byte[] copy = new byte[write.remaining()]; // a view would keep the whole entry
        write.get(0, copy);
        present.held.add(copy);
        present.heldBytes += ObjectSize.ofArray(copy.length);
        if (present.heldBytes > databases.memory().policy().maxHeldForRepairBytes()) {
            logger.warn("A repair starts again, because {} bytes of writes have waited for it", present.heldBytes);
            end();
        }
        return true;
    }

    /** Ends the present answer, complete or not, and applies the writes that have waited for it. */
    void end() {
        Arrival present = arrival;
        if (present == null) {
            return;
        }
        while (!present.held.isEmpty()) {
            writes.accept(((LogRecord.Write) LogRecord.decode(ByteBuffer.wrap(present.held.remove()))).effects());
        }
        arrival = null;
        pauseTicks = present.unstoredKeys == 0 ? 0 : Math.min(2 * pauseTicks + 1, MAX_PAUSE_TICKS);
        int left = log.dirtyKeys().size();
        if (left >= fewestKeys && ++answersWithoutProgress == MAX_ANSWERS_WITHOUT_PROGRESS) {
            log.invalidate("writes spread the keys to roll back too fast");
        }
        fewestKeys = Math.min(fewestKeys, left);
        if (log.dirtyKeys().isEmpty()) {
            reset();
        }
    }

    /** Forgets the present repair. */
    void reset() {
        arrival = null;
        fewestKeys = Integer.MAX_VALUE;
        answersWithoutProgress = 0;
    }

    /** One answer. The pieces come in the order of its header. */
    private final class Arrival {
        private final Queue<LogRecord.KeyHeader> keys;
        private final Set<Key> wanted = new HashSet<>();
        private final Queue<byte[]> held = new ArrayDeque<>();
        private long heldBytes;
        private int unstoredKeys;
        private final List<Object> values = new ArrayList<>(); // of the first key, if it is wanted
        private int endedValues; // of the first key
        private @Nullable PieceReader pieces; // of its next value

        Arrival(List<LogRecord.KeyHeader> all) {
            keys = new ArrayDeque<>(all);
            all.stream()
                    .map(LogRecord.KeyHeader::name)
                    .filter(name ->
                            log.dirtyKeys().contains(name) || suspects.names().contains(name))
                    .forEach(wanted::add);
            unstoredKeys = wanted.size();
        }

        void add(byte[] piece, boolean hasMore) {
            LogRecord.KeyHeader key = keys.element();
            if (wanted.contains(key.name())) {
                try {
                    read(key, piece, hasMore);
                } catch (RdbFormatException | RuntimeException e) {
                    logger.error(
                            "The primary's value of {} can't be read",
                            databases.forLog(key.name().bytes()),
                            e);
                    wanted.remove(key.name());
                }
            }
            if (!hasMore) {
                pieces = null;
                endedValues++;
                storeWholeKeys();
            }
        }

        private void read(LogRecord.KeyHeader key, byte[] piece, boolean hasMore) throws RdbFormatException {
            if (pieces == null) {
                makeRoom(key);
                pieces = new PieceReader(databases.types());
            }
            pieces.add(piece);
            if (!hasMore) {
                values.add(pieces.finish());
            }
        }

        /** Gives up the old value if the heap can't hold it beside the new one. */
        private void makeRoom(LogRecord.KeyHeader key) {
            long bytes = key.values().stream()
                    .mapToLong(LogRecord.ValueHeader::sizeBytes)
                    .sum();
            if (bytes > Quarantine.MAX_KEPT_BYTES
                    && !databases.memory().policy().mayKeepOldValue(bytes)) {
                named.forEachEntry(key.name(), (slot, entry) -> {
                    WriteApplier.displaceReaders(List.of(slot));
                    if (Quarantine.valueOf(entry) == null) {
                        Value unknown =
                                new QuarantinedValue("its repair has not ended", QuarantinedValue.LastState.LOST);
                        slot.setState(entry.key(), unknown, Entry.NO_EXPIRY);
                    }
                });
            }
        }

        void storeWholeKeys() {
            while (!keys.isEmpty() && keys.element().values().size() == endedValues) {
                LogRecord.KeyHeader key = keys.remove();
                if (wanted.remove(key.name())) {
                    store(key);
                    unstoredKeys--;
                }
                values.clear();
                endedValues = 0;
            }
        }

        private void store(LogRecord.KeyHeader key) {
            List<Database> homes = key.values().stream() // creates their databases, so that these are locked too
                    .map(value -> new Database(databases.get(value.database()), value.database()))
                    .toList();
            named.locked(List.of(key.name()), slots -> {
                WriteApplier.displaceReaders(slots);
                named.forEachEntry(key.name(), (slot, entry) -> slot.setState(entry.key(), null, Entry.NO_EXPIRY));
                for (int i = 0; i < homes.size(); i++) {
                    store(homes.get(i), key.name().bytes(), key.values().get(i), values.get(i));
                }
                suspects.repaired(key.name());
                log.markClean(key.name());
            });
        }

        private static void store(Database home, byte[] name, LogRecord.ValueHeader header, Object value) {
            Slot slot = home.keyspace().slotOf(name);
            slot.position().sequence(slot.position().sequence(), header.version()); // later writes must be newer
            new KeyState(home.keyOf(name), header.version(), header.expireAtMs(), value, false).applyTo(slot);
        }
    }
}
