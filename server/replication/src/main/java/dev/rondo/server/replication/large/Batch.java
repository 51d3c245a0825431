package dev.rondo.server.replication.large;

import dev.rondo.server.keyspace.ClearedEntries;
import dev.rondo.server.keyspace.CopyOnWriteView;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.stream.PeerStream;
import dev.rondo.server.replication.stream.RecordWriter;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends some values as they were at one moment, and then all changes of their slot since that moment. The changes wait
 * in memory meanwhile. So the peer gets the same order as if the values had been sent at once, and other slots do not
 * wait for them.
 *
 * <p>If memory is short, the batch fails, and never the client's command. Every method needs the slot's lock.
 */
final class Batch implements CopyOnWriteView {
    /** The memory that a change takes besides its bytes. */
    private static final int CHANGE_OVERHEAD_BYTES = 24;

    private static final String NO_MEMORY = "there is not enough memory to keep a value as it was";

    private final Slot slot;
    private final PeerStream stream;
    private final PieceSender sender;
    private final ArrayDeque<FrozenValue> unsent = new ArrayDeque<>();
    /** The unsent values that still read from their entries. */
    private final Map<Key, FrozenValue> attached = new HashMap<>();

    private final ArrayDeque<byte[]> changes = new ArrayDeque<>();
    private long heldBytes; // of the changes
    private int largestChangeBytes; // does not count, as in the stream
    private @Nullable String failure;

    /** Keeps the present state of those keys that exist, until {@link #close}. */
    Batch(Slot slot, List<Key> keys, PeerStream stream, PieceSender sender) {
        this.slot = slot;
        this.stream = stream;
        this.sender = sender;
        for (Key key : keys) {
            Entry entry = slot.find(key.bytes());
            if (entry != null) { // otherwise the peer has been told of the deletion
                FrozenValue value = new FrozenValue(entry);
                unsent.add(value);
                attached.put(key, value);
            }
        }
        slot.attach(this);
    }

    /** Keeps a change of the slot until the values are sent. */
    void hold(RecordWriter change) {
        if (failure != null) {
            return;
        }
        largestChangeBytes = Math.max(largestChangeBytes, change.size());
        if (stream.heldBytes() + change.size() - largestChangeBytes > stream.limitBytes()) {
            fail("more than " + stream.limitBytes() + " bytes of changes have waited for large values");
            return;
        }
        try {
            changes.add(Arrays.copyOf(change.array(), change.size()));
            count((long) change.size() + CHANGE_OVERHEAD_BYTES);
        } catch (OutOfMemoryError e) {
            fail(NO_MEMORY);
        }
    }

    /**
     * Sends the next piece, or the next changes. Returns whether more is left to send.
     *
     * @throws IllegalStateException if the batch has failed
     */
    boolean sendNext() {
        if (failure != null) {
            throw new IllegalStateException(failure);
        }
        FrozenValue value = unsent.peek();
        if (value == null) {
            sendChanges();
        } else if (!sender.sendNext(slot, value, stream)) {
            attached.remove(new Key(unsent.remove().key));
        }
        return !unsent.isEmpty() || !changes.isEmpty();
    }

    private void sendChanges() {
        sender.sendKeepAlive(slot, stream);
        for (long bytes = 0; bytes < sender.burstBytes() && !changes.isEmpty(); ) {
            byte[] change = changes.remove();
            count(-(long) change.length - CHANGE_OVERHEAD_BYTES);
            stream.append(change, change.length);
            bytes += change.length;
        }
    }

    private void count(long moreBytes) {
        heldBytes += moreBytes;
        stream.countHeld(moreBytes);
    }

    /** Releases the values and changes, and drops all further changes. */
    void fail(String reason) {
        failure = reason;
        release();
    }

    private void release() {
        unsent.forEach(value -> value.pieces.close());
        unsent.clear();
        attached.clear();
        changes.clear();
        count(-heldBytes);
    }

    void close() {
        release();
        slot.detach(this);
    }

    // ---- the slot is about to change ----

    @Override
    public void changing(Entry entry) {
        FrozenValue value = attached.remove(new Key(entry.key()));
        if (value != null) {
            try {
                value.pieces.detach();
            } catch (OutOfMemoryError e) {
                fail(NO_MEMORY);
            }
        }
    }

    @Override
    public boolean has(Entry entry) {
        return !attached.containsKey(new Key(entry.key()));
    }

    @Override
    public void clearing(ClearedEntries all, long bytes) {
        attached.clear(); // nobody changes these values any more
    }

    @Override
    public void movedTo(Slot home) {
        assert home == slot : "a cluster does not swap databases";
    }
}
