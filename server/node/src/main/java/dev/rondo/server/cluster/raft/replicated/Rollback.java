package dev.rondo.server.cluster.raft.replicated;

import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.replication.protocol.KeyState;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the dirty keys of a deposed primary by those of the present one. The work depends on these keys, and not on
 * the size of the data set.
 *
 * <ol>
 *   <li>The node sends the names of some dirty keys to the primary.
 *   <li>The primary appends their states to the log. So they have an exact place among the writes.
 *   <li>The node applies the log. It skips each effect with a dirty key, and its other keys become dirty too.
 *   <li>The node reaches the states, and these keys are clean. It asks again while others are left.
 * </ol>
 *
 * <p>Thread-safe. {@link #answer} and {@link #apply} must run one at a time, while no script runs.
 */
final class Rollback {
    private static final int MAX_KEYS = 4096;
    private static final int MAX_REQUEST_BYTES = 256 << 10;
    /** The primary encodes the values while it holds their locks. So it leaves out those beyond this size. */
    private static final long MAX_ANSWER_BYTES = 16L << 20;
    /** The node gives up after so many answers without a new minimum of dirty keys. */
    private static final int MAX_VAIN_ANSWERS = 5;

    private record Found(int database, KeyState state) {}

    private final Databases databases;
    private final KeyspaceLog log;
    private final long token;
    private long answeredOffset; // of the last answer, if that belongs to answeredTerm
    private @Nullable LeaderTerm answeredTerm;
    private int fewestKeys = Integer.MAX_VALUE;
    private int vainAnswers;

    /** @param token a random number that marks the answers for this process */
    Rollback(Databases databases, KeyspaceLog log, long token) {
        this.databases = databases;
        this.log = log;
        this.token = token;
    }

    /** The message for the primary. It can be repeated at any time. */
    byte[] request() {
        RecordWriter request =
                new RecordWriter().begin(LogRecord.KEY_STATES).fixed(token).number(log.offset());
        Iterator<Key> keys = log.dirtyKeys().iterator();
        for (int i = 0; i < MAX_KEYS && keys.hasNext() && request.size() < MAX_REQUEST_BYTES; i++) {
            request.bytes(keys.next().bytes());
        }
        return request.content();
    }

    /** Appends the answer to a request, unless its sender has not reached the last answer yet. */
    void answer(byte[] message) {
        RecordReader request = new RecordReader(message, 1, message.length);
        RecordWriter answer =
                LogRecord.begin(new RecordWriter(), LogRecord.KEY_STATES).fixed(request.fixed());
        long reached = request.number();
        LeaderTerm term = log.term();
        if (term == null || term == answeredTerm && reached < answeredOffset) {
            return;
        }
        List<Key> keys = new ArrayList<>();
        while (request.hasMore() && keys.size() < MAX_KEYS) {
            keys.add(new Key(request.bytes()));
        }
        withSlotsOf(keys, all -> {
            answer.bytes(Ascii.bytes(databases.source()));
            writeStates(keys, all, answer);
            log.append(answer.content());
        });
        answeredTerm = term;
        answeredOffset = log.offset();
    }

    private static void writeStates(List<Key> keys, List<Keyspace> all, RecordWriter answer) {
        long roomBytes = MAX_ANSWER_BYTES;
        for (Key key : keys) {
            Map<Integer, Entry> entries = new TreeMap<>();
            for (Keyspace keyspace : all) {
                Entry entry = keyspace.slotOf(key.bytes()).find(StoredKey.of(0, key.bytes()));
                if (entry != null) {
                    entries.put(keyspace.database(), entry);
                }
            }
            long bytes = entries.values().stream().mapToLong(Footprint::of).sum();
            if (bytes <= roomBytes) {
                roomBytes -= bytes;
                answer.bytes(key.bytes()).number(entries.size());
                entries.forEach((database, entry) -> KeyState.write(answer.number(database), entry));
            }
        }
    }

    /** Takes an answer at its place in the log. */
    void apply(LogRecord.KeyStates answer) {
        if (answer.token() != token || log.dirtyKeys().isEmpty()) {
            return;
        }
        RecordReader fields = answer.states();
        databases.source(Ascii.string(fields.bytes()));
        List<Key> keys = new ArrayList<>();
        List<Found> found = new ArrayList<>();
        while (fields.hasMore()) {
            keys.add(new Key(fields.bytes()));
            for (long left = fields.number(); left > 0; left--) {
                Keyspace home = databases.get((int) fields.number()); // creates it, so that its slots are locked too
                found.add(new Found(home.database(), KeyState.read(fields, databases.types())));
            }
        }
        withSlotsOf(keys, all -> {
            for (Key key : keys) {
                KeyState absent = new KeyState(StoredKey.of(0, key.bytes()), 0, Entry.NO_EXPIRY, null, false);
                all.forEach(keyspace -> absent.applyTo(keyspace.slotOf(key.bytes())));
            }
            found.forEach(
                    each -> each.state.applyTo(databases.get(each.database).slot(StoredKey.slotOf(each.state.key()))));
            log.markClean(keys);
        });
        checkProgress();
    }

    private void checkProgress() {
        int left = log.dirtyKeys().size();
        if (left >= fewestKeys && ++vainAnswers == MAX_VAIN_ANSWERS) {
            log.invalidate("the keys to roll back are too large, or writes spread them too fast");
        }
        fewestKeys = Math.min(fewestKeys, left);
        if (log.dirtyKeys().isEmpty()) {
            reset();
        }
    }

    /** Forgets the progress of the last rollback. */
    void reset() {
        fewestKeys = Integer.MAX_VALUE;
        vainAnswers = 0;
    }

    private void withSlotsOf(List<Key> keys, Consumer<List<Keyspace>> action) {
        databases.withAll(all -> {
            SlotLocks locks = new SlotLocks();
            all.forEach(keyspace -> keys.forEach(key -> locks.add(keyspace.slotOf(key.bytes()))));
            locks.lock();
            try {
                action.accept(all);
            } finally {
                locks.unlock();
            }
        });
    }
}
