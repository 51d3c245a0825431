package dev.rondo.raft.node;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/** The form of records in an entry of the log. Each has its length in four bytes, and then its own bytes. */
public final class Records {
    /** What a record needs besides its own bytes. */
    static final int OVERHEAD_BYTES = Integer.BYTES;

    private Records() {}

    /** Returns the end of the records from {@code first} on that fit into an entry, but at least of one. */
    static int endOfEntry(List<byte[]> records, int first, int maxBytes) {
        int end = first;
        long bytes = 0;
        while (end < records.size()) {
            bytes += OVERHEAD_BYTES + records.get(end).length;
            if (bytes > maxBytes && end > first) {
                break;
            }
            end++;
        }
        return end;
    }

    static byte[] join(List<byte[]> records) {
        int bytes = 0;
        for (byte[] each : records) {
            bytes = Math.addExact(bytes, OVERHEAD_BYTES + each.length);
        }
        ByteBuffer entry = ByteBuffer.allocate(bytes);
        records.forEach(each -> entry.putInt(each.length).put(each));
        return entry.array();
    }

    /**
     * Returns the records of some entries, in their order. Each is copied only when it is asked for. So the thread that
     * applies a record does this work, and finds the record in the processor's cache. The iterator throws an {@link
     * IllegalStateException} if an entry is damaged.
     */
    public static Iterable<byte[]> of(List<byte[]> entries) {
        return () -> new Reader(entries.iterator());
    }

    private static final class Reader implements Iterator<byte[]> {
        private final Iterator<byte[]> entries;
        private ByteBuffer rest = ByteBuffer.allocate(0);

        Reader(Iterator<byte[]> entries) {
            this.entries = entries;
        }

        @Override
        public boolean hasNext() {
            while (!rest.hasRemaining() && entries.hasNext()) {
                rest = ByteBuffer.wrap(entries.next());
            }
            return rest.hasRemaining();
        }

        @Override
        public byte[] next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            int length = rest.remaining() < OVERHEAD_BYTES ? -1 : rest.getInt();
            if (length < 0 || length > rest.remaining()) {
                throw new IllegalStateException("a committed entry of " + rest.limit() + " bytes is damaged");
            }
            byte[] record = new byte[length];
            rest.get(record);
            return record;
        }
    }
}
