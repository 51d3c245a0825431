package dev.rondo.server.replication.stream;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.proto.ReplicationProtos.ReplicationControl;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles the records of one sender's stream. Confined to the thread that delivers that sender's messages, except
 * for {@link #drop}, {@link #undrop}, {@link #await}, {@link #applied} and {@link #acknowledgement}.
 */
public final class StreamReader {
    /** Stands for an offset among the dropped slots of an acknowledgement; see {@link #unsavedWhile}. */
    public static final long UNSAVED = 0;

    /** Takes the records of one message. */
    public interface Receiver extends Consumer<RecordReader> {
        /**
         * Called after the last record. The records are valid until this returns. Then they count as applied, and may
         * be acknowledged.
         */
        default void finish() {}
    }

    private static final int LENGTH_BYTES = 4;
    private static final byte[] NOTHING = {};
    /**
     * An array of up to this size is used again for the next incomplete record. It has room for a chunk of a full sync.
     */
    private static final int MAX_KEPT_BYTES = 256 * 1024;

    private long streamId = -1;
    private long refusedId = -1;
    private long offset;
    private byte[] pending = NOTHING;
    private int pendingSize;
    /**
     * The slots with records that were not applied. Each acknowledgement names them, and the sender ends their
     * subscriptions.
     */
    private final Map<Integer, Long> dropped = new TreeMap<>(); // guarded by this

    private final Map<Integer, BooleanSupplier> unsaved = new TreeMap<>(); // by slot; guarded by this

    /** The slot of a record that waits, and the time since when it waits. */
    private record Waiting(Slot slot, long sinceNs) {}

    /**
     * The records that wait until no script reads their slots, by the stream's offset after them. Acknowledgements end
     * before the first one.
     */
    private final NavigableMap<Long, Waiting> waiting = new TreeMap<>(); // guarded by this

    private long recordEnd; // the stream's offset after the current record

    /** Whether a message belongs to the stream that is being read. */
    public boolean isCurrent(long id) {
        return id == streamId;
    }

    /** Starts on a new stream. */
    public synchronized void restart(long id) {
        streamId = id;
        offset = 0;
        pending = NOTHING;
        pendingSize = 0;
        dropped.clear();
        waiting.clear();
    }

    /** Gives up a stream, and ignores the rest of it. */
    public void refuse(long id) {
        restart(-1);
        refusedId = id;
    }

    public boolean isRefused(long id) {
        return id == refusedId;
    }

    /** The stream's offset after the current record. */
    public long recordEnd() {
        return recordEnd;
    }

    /**
     * Notes that the slot's record before the offset {@code end} was not applied. From then on, this node's replica
     * does not follow the stream.
     */
    public synchronized void drop(int slot, long end) {
        dropped.put(slot, end);
    }

    /** Called when the sender knows that the slot's records were not applied, or when it begins a new full sync. */
    public synchronized void undrop(int slot) {
        dropped.remove(slot);
    }

    /** While the condition holds, acknowledgements say that the disk lacks a value of the slot. Any thread. */
    public synchronized void unsavedWhile(int slot, BooleanSupplier condition) {
        unsaved.put(slot, condition);
    }

    /** Notes that the record before the offset {@code end} waits until no script reads its slot. */
    public synchronized void await(Slot slot, long end, long nowNs) {
        waiting.put(end, new Waiting(slot, nowNs));
    }

    /** Notes that the record before the offset {@code end} waits no longer. */
    public synchronized void applied(long end) {
        waiting.remove(end);
    }

    /**
     * The slot whose record has waited longest, if that is longer than {@code maxNs}, or if more than {@code maxBytes}
     * can't be acknowledged because of it. Otherwise null.
     */
    public synchronized @Nullable Slot overdue(long nowNs, long maxNs, long maxBytes) {
        Map.Entry<Long, Waiting> first = waiting.firstEntry();
        if (first == null) {
            return null;
        }
        boolean isOverdue = nowNs - first.getValue().sinceNs > maxNs || offset - first.getKey() > maxBytes;
        return isOverdue ? first.getValue().slot : null;
    }

    /**
     * The message that acknowledges what was read before the first waiting record, and names the slots with records
     * that were not applied.
     */
    public synchronized ReplicationControl acknowledgement() {
        long end = waiting.isEmpty() ? offset : Math.min(offset, waiting.firstKey() - 1);
        if (unsaved.isEmpty()) {
            return ReplicationMessages.acknowledge(streamId, end, dropped);
        }
        unsaved.values().removeIf(condition -> !condition.getAsBoolean());
        Map<Integer, Long> named = new TreeMap<>(dropped);
        unsaved.keySet().forEach(slot -> named.putIfAbsent(slot, UNSAVED));
        return ReplicationMessages.acknowledge(streamId, end, named);
    }

    /** The offset up to which the stream was read. */
    public long offset() {
        return offset;
    }

    /** Whether bytes are missing before a message that begins at this offset. */
    public boolean isBeyond(long at) {
        return at > offset;
    }

    /**
     * Reads a message, and passes on each record that is complete. Skips bytes that were read before.
     *
     * @throws IllegalArgumentException if the bytes are not valid
     */
    public void read(long at, byte[] bytes, int from, int length, Receiver records) {
        int known = (int) Math.min(length, offset - at);
        if (known < 0) {
            throw new IllegalArgumentException("stream offset " + at + " where " + offset + " was expected");
        }
        readNext(bytes, from + known, length - known, records);
    }

    private void readNext(byte[] bytes, int from, int length, Receiver records) {
        int to = from + length;
        int at = pendingSize == 0 ? from : complete(bytes, from, to, records);
        int done = records(bytes, at, to, offset + at - from, records);
        records.finish();
        keep(bytes, done, to - done);
        advance(length);
    }

    private synchronized void advance(int length) {
        offset += length;
    }

    /**
     * Adds the missing bytes to the incomplete record, and passes the record on once it is complete. Returns the
     * position of the next record.
     */
    private int complete(byte[] bytes, int from, int to, Consumer<RecordReader> records) {
        int at = from;
        while (at < to && pendingSize > 0) {
            int part = Math.min(to - at, wanted() - pendingSize);
            keep(bytes, at, part);
            at += part;
            if (pendingSize == wanted()) {
                byte[] record = pending;
                int size = pendingSize;
                pending = record.length <= MAX_KEPT_BYTES ? record : NOTHING;
                pendingSize = 0;
                records(record, 0, size, offset + at - from - size, records);
            }
        }
        return at;
    }

    /** The final size of the incomplete record, as far as it is known. */
    private int wanted() {
        return pendingSize < LENGTH_BYTES ? LENGTH_BYTES : LENGTH_BYTES + length(pending, 0);
    }

    /** The part of the incomplete record that has arrived; null if its kind is not known yet. */
    public @Nullable RecordReader begun() {
        return pendingSize > LENGTH_BYTES ? new RecordReader(pending, LENGTH_BYTES, pendingSize) : null;
    }

    private int records(byte[] bytes, int from, int to, long begin, Consumer<RecordReader> records) {
        int at = from;
        while (to - at >= LENGTH_BYTES) {
            int length = length(bytes, at);
            if (length < 1) {
                throw new IllegalArgumentException("record of " + length + " bytes");
            }
            if (to - at - LENGTH_BYTES < length) {
                break;
            }
            at += LENGTH_BYTES;
            recordEnd = begin + at + length - from;
            records.accept(new RecordReader(bytes, at, at + length));
            at += length;
        }
        return at;
    }

    private static int length(byte[] bytes, int at) {
        return (bytes[at] & 0xff) << 24
                | (bytes[at + 1] & 0xff) << 16
                | (bytes[at + 2] & 0xff) << 8
                | bytes[at + 3] & 0xff;
    }

    /**
     * Adds bytes to the incomplete record. The array grows with the bytes that arrive, but never beyond the record's
     * length.
     */
    private void keep(byte[] bytes, int from, int length) {
        if (length > pending.length - pendingSize) {
            long doubled = Math.max(pendingSize + length, 2L * pending.length);
            pending = Arrays.copyOf(pending, (int) Math.min(doubled, pendingSize == 0 ? length : wanted()));
        }
        System.arraycopy(bytes, from, pending, pendingSize, length);
        pendingSize += length;
    }
}
