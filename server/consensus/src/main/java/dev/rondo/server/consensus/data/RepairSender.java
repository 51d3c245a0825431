package dev.rondo.server.consensus.data;

import static java.util.Objects.requireNonNull;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.server.datatype.PieceWriter;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.ValueView;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The primary's side of a repair; see {@link RepairReceiver}. It freezes the values that a replica has asked for, and
 * appends them to the log in pieces, while clients go on changing them. It answers one request at a time.
 *
 * <p>A replica keeps the writes during an answer in memory. If they get too many, clients wait for the answer's end.
 * Otherwise a busy server could never repair a large key.
 *
 * <p>Any thread may call {@link #requested}, {@link #hasWork} and {@link #sentBytes}. The others run one at a time.
 */
final class RepairSender {
    /** A slot is locked for one piece at a time. */
    private static final int PIECE_BYTES = 32 << 10;

    private static final int RECORD_BYTES = 512 << 10;

    /** A step ends when so many bytes wait for their commit. The rest of the backlog is left to clients. */
    private static final int MAX_WAITING_BYTES = 4 << 20;

    private static final int MAX_RECORDS_PER_STEP = 16;

    /** Some values are copied under the locks. An answer leaves out the keys beyond this size. */
    private static final int MAX_COPIED_BYTES = 16 << 20;

    private record Answer(long offset, Set<Key> names) {}

    private final Databases databases;
    private final NamedSlots named;
    private final GroupLog log;
    private final Map<NodeId, byte[]> requests = new LinkedHashMap<>(); // the last one of each node; guarded by this
    private final Map<NodeId, Answer> answers = new HashMap<>(); // the last one for each node, in this term
    private final Queue<FrozenValue> unsent = new ConcurrentLinkedQueue<>();
    private @Nullable LeaderTerm term;
    /** An answer is followed by a rest of its own length. So a fault that repeats on a large key can't fill the log. */
    private int restSteps;

    private final LongAdder sentBytes = new LongAdder();

    RepairSender(GroupKeys keys, GroupLog log) {
        this.databases = keys.databases();
        this.named = new NamedSlots(keys);
        this.log = log;
    }

    /** Takes a {@link RepairReceiver#request}. Its sender repeats it until it has the keys. */
    synchronized void requested(NodeId from, byte[] request) {
        requests.put(from, request);
    }

    synchronized boolean hasWork() {
        return !requests.isEmpty() || !unsent.isEmpty();
    }

    private synchronized Map.@Nullable Entry<NodeId, byte[]> nextRequest() {
        NodeId from = requests.keySet().stream().findFirst().orElse(null);
        return from == null ? null : Map.entry(from, requireNonNull(requests.remove(from)));
    }

    /** Begins the next answer, unless one is under way. Must run between scripts. */
    void begin() {
        LeaderTerm serving = log.term();
        if (serving != term) {
            term = serving;
            abandon();
            answers.clear();
            restSteps = 0;
        }
        if (!unsent.isEmpty()) {
            return;
        }
        if (restSteps > 0) {
            restSteps--;
            return;
        }
        Map.Entry<NodeId, byte[]> request = nextRequest();
        if (request != null && serving != null) {
            answer(serving, request.getKey(), request.getValue());
        }
    }

    private void answer(LeaderTerm serving, NodeId from, byte[] message) {
        RecordReader request = new RecordReader(message, 1, message.length);
        long reached = request.number();
        Answer last = answers.get(from);
        if (last != null && last.offset > reached) {
            return;
        }
        Set<Key> names = new LinkedHashSet<>();
        while (request.hasMore() && names.size() < RepairReceiver.MAX_KEYS) {
            names.add(new Key(request.bytes()));
        }
        // Replicas often need the same keys, and each one reads all answers.
        answers.values().stream().filter(each -> each.offset > reached).forEach(each -> names.removeAll(each.names));
        if (!names.isEmpty()) {
            named.locked(names, slots -> {
                // The replica asks again for the keys of a slot that a script is changing.
                Set<Integer> inUse =
                        slots.stream().filter(Slot::isHalfDone).map(Slot::index).collect(Collectors.toSet());
                names.removeIf(name -> inUse.contains(KeySlot.of(name.bytes())));
                append(serving, freeze(names));
            });
            answers.put(from, new Answer(log.offset(), names));
            if (!unsent.isEmpty()) {
                log.limitWrites(databases.memory().policy().maxWrittenDuringRepairBytes());
            }
        }
    }

    private RecordWriter freeze(Set<Key> names) {
        List<LogRecord.KeyHeader> keys = new ArrayList<>();
        LongAdder copiedBytes = new LongAdder();
        for (Iterator<Key> rest = names.iterator(); rest.hasNext() && copiedBytes.sum() < MAX_COPIED_BYTES; ) {
            LogRecord.KeyHeader key = new LogRecord.KeyHeader(rest.next(), new ArrayList<>());
            keys.add(key);
            named.forEachEntry(key.name(), (slot, entry) -> {
                long bytes = Footprint.of(entry);
                key.values()
                        .add(new LogRecord.ValueHeader(
                                slot.database() + entry.prefix(), entry.version(), entry.expireAtMs(), bytes));
                FrozenValue frozen = new FrozenValue(slot, entry.value());
                copiedBytes.add(frozen.shared == null ? bytes : 0);
                unsent.add(frozen);
            });
        }
        return new LogRecord.Repair(databases.source(), keys).encode();
    }

    /** Appends the next pieces. Scripts may run. */
    void sendPieces() {
        LeaderTerm serving = term;
        if (serving == null || unsent.isEmpty()) {
            return;
        }
        int records = 0;
        do {
            append(serving, nextRecord());
        } while (!unsent.isEmpty() && ++records < MAX_RECORDS_PER_STEP && serving.waitingBytes() <= MAX_WAITING_BYTES);
        if (unsent.isEmpty()) {
            log.limitWrites(GroupLog.UNLIMITED);
        } else {
            restSteps++;
        }
    }

    private void append(LeaderTerm serving, RecordWriter record) {
        log.append(serving, record);
        sentBytes.add(record.contentBytes());
    }

    long sentBytes() {
        return sentBytes.sum();
    }

    private RecordWriter nextRecord() {
        RecordWriter record = LogRecord.begin(LogRecord.Kind.PIECES);
        RdbWriter piece = RdbWriter.uncompressed();
        while (record.size() < RECORD_BYTES && !unsent.isEmpty()) {
            piece.reset();
            boolean hasMore = unsent.element().writeNext(piece);
            record.bytes(piece.array(), 0, piece.size()).number(hasMore ? 1 : 0);
            if (!hasMore) {
                unsent.remove().close();
            }
        }
        return record;
    }

    /** Gives up the present answer. */
    void abandon() {
        log.limitWrites(GroupLog.UNLIMITED);
        while (!unsent.isEmpty()) {
            unsent.remove().close();
        }
    }

    /** A value as it was. Its unchanged members are read under the lock of the slot that has it now. */
    private static final class FrozenValue extends ValueView {
        private final PieceWriter pieces;
        private final @Nullable Value shared;

        FrozenValue(Slot home, Object value) {
            super(home);
            this.pieces = new PieceWriter(value);
            pieces.detach();
            this.shared = value instanceof Value collection && collection.isObserved() ? collection : null;
            if (shared != null) {
                home.attach(this);
                shared.observe(this);
            }
        }

        boolean writeNext(RdbWriter piece) {
            Slot slot = lock();
            try {
                return pieces.writeNext(piece, PIECE_BYTES);
            } finally {
                slot.unlock();
            }
        }

        void close() {
            Slot slot = lock();
            try {
                pieces.close();
                if (shared != null) {
                    shared.unobserve(this);
                    slot.detach(this);
                }
            } finally {
                slot.unlock();
            }
        }

        @Override
        public void changing(byte[] member) {
            // The writer of the pieces observes the value itself.
        }
    }
}
