package dev.rondo.raft.node;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/** The form of records in an entry of the log. Each has its length in four bytes, and then its own bytes. */
public final class Records {
    /** What a record needs besides its own bytes. */
    public static final int OVERHEAD_BYTES = Integer.BYTES;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private Records() {}

    /** Writes a record with its length, and returns the offset after it. */
    static int write(byte[] array, int offset, int sizeBytes, RecordEncoder encoder) {
        INTS.set(array, offset, sizeBytes);
        encoder.encode(array, offset + OVERHEAD_BYTES);
        return offset + OVERHEAD_BYTES + sizeBytes;
    }

    /** Returns an entry with a single record. */
    public static byte[] entryOf(int sizeBytes, RecordEncoder encoder) {
        byte[] entry = new byte[Math.addExact(OVERHEAD_BYTES, sizeBytes)];
        write(entry, 0, sizeBytes, encoder);
        return entry;
    }

    /**
     * Returns the records of some entries in their order, as views of the entries' arrays. The iterator throws an
     * {@link IllegalStateException} if an entry is damaged.
     */
    public static Iterable<ByteBuffer> of(List<ByteBuffer> entries) {
        return () -> new Reader(entries.iterator());
    }

    private static final class Reader implements Iterator<ByteBuffer> {
        private final Iterator<ByteBuffer> entries;
        private ByteBuffer rest = ByteBuffer.allocate(0);

        Reader(Iterator<ByteBuffer> entries) {
            this.entries = entries;
        }

        @Override
        public boolean hasNext() {
            while (!rest.hasRemaining() && entries.hasNext()) {
                rest = entries.next().slice();
            }
            return rest.hasRemaining();
        }

        @Override
        public ByteBuffer next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            int length = rest.remaining() < OVERHEAD_BYTES ? -1 : rest.getInt();
            if (length < 0 || length > rest.remaining()) {
                throw new IllegalStateException("a committed entry of " + rest.limit() + " bytes is damaged");
            }
            ByteBuffer record = rest.slice(rest.position(), length);
            rest.position(rest.position() + length);
            return record;
        }
    }
}
