package dev.rondo.server.encoding;

import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import java.util.Objects;

/**
 * The bytes of a string where they are stored: in a part of one array, or in {@linkplain ChunkedString chunks}. A
 * <em>run</em> is a series of these bytes that lie in one array. Indexes count from the start of the string. An index
 * outside the string throws, because the same array can hold the bytes of other keys. Not thread-safe.
 */
public abstract sealed class StringBytes permits StringBytes.Slice, ChunkedString {
    /** Receives a run. It must neither change nor keep the array. */
    @FunctionalInterface
    public interface RunVisitor {
        void run(byte[] array, int offset, int count);
    }

    StringBytes() {}

    /** A view of a whole array. */
    public static StringBytes of(byte[] array) {
        return new Slice(array, 0, array.length);
    }

    /** A view of a part of an array. */
    public static StringBytes of(byte[] array, int start, int length) {
        return new Slice(array, start, length);
    }

    public abstract int length();

    /** The array that has the byte at an index, only for reading. */
    public abstract byte[] arrayAt(int index);

    /** As {@link #arrayAt}, for changing the run. */
    public abstract byte[] writableArrayAt(int index);

    /** The position of a byte in {@link #arrayAt}. */
    public abstract int offsetAt(int index);

    /** The length of the run from an index on. It ends at {@code to} at the latest. */
    public final int runAt(int index, int to) {
        Objects.checkFromToIndex(index, to, length());
        return Math.min(to - index, arrayAt(index).length - offsetAt(index));
    }

    public final byte get(int index) {
        return arrayAt(index)[offsetAt(index)];
    }

    /** Sets a byte to the low 8 bits of a value. */
    public final void set(int index, int value) {
        writableArrayAt(index)[offsetAt(index)] = (byte) value;
    }

    /** Visits all runs in order. */
    public final void forEachRun(RunVisitor visitor) {
        for (int at = 0, count; at < length(); at += count) {
            count = runAt(at, length());
            visitor.run(arrayAt(at), offsetAt(at), count);
        }
    }

    /** Copies bytes from an index on, until the target is full or the string ends. Returns their number. */
    public final int read(int index, byte[] target) {
        int total = Math.clamp(length() - index, 0, target.length);
        for (int done = 0, count; done < total; done += count) {
            int at = index + done;
            count = runAt(at, index + total);
            System.arraycopy(arrayAt(at), offsetAt(at), target, done, count);
        }
        return total;
    }

    /** Overwrites the bytes from an index on. The patch must end within the string. */
    public final void write(int index, StringBytes patch) {
        Objects.checkFromIndexSize(index, patch.length(), length());
        for (int done = 0, count; done < patch.length(); done += count) {
            int at = index + done;
            count = runAt(at, at + patch.runAt(done, patch.length()));
            System.arraycopy(patch.arrayAt(done), patch.offsetAt(done), writableArrayAt(at), offsetAt(at), count);
        }
    }

    /** Whether the string consists of these bytes. */
    public final boolean hasBytes(byte[] bytes) {
        boolean isEqual = length() == bytes.length;
        for (int at = 0, count; isEqual && at < bytes.length; at += count) {
            count = runAt(at, bytes.length);
            isEqual = Arrays.equals(arrayAt(at), offsetAt(at), offsetAt(at) + count, bytes, at, at + count);
        }
        return isEqual;
    }

    /** Copies all bytes to an offset, and returns the offset behind them. */
    public abstract int copyTo(byte[] target, int offset);

    /** A copy of all bytes. */
    public final byte[] toByteArray() {
        byte[] copy = new byte[length()];
        copyTo(copy, 0);
        return copy;
    }

    /** Writes the bytes {@code [from..to)} as a bulk string. Later changes do not affect the reply. */
    public abstract void reply(ReplyWriter reply, int from, int to);

    /** A part of one array. */
    public static final class Slice extends StringBytes {
        private final byte[] array;
        private final int start;
        private final int length;

        Slice(byte[] array, int start, int length) {
            this.array = array;
            this.start = Objects.checkFromIndexSize(start, length, array.length);
            this.length = length;
        }

        @Override
        public int length() {
            return length;
        }

        @Override
        public byte[] arrayAt(int index) {
            return array;
        }

        @Override
        public byte[] writableArrayAt(int index) {
            return array;
        }

        @Override
        public int offsetAt(int index) {
            return start + Objects.checkIndex(index, length);
        }

        @Override
        public int copyTo(byte[] target, int offset) {
            System.arraycopy(array, start, target, offset, length);
            return offset + length;
        }

        @Override
        public void reply(ReplyWriter reply, int from, int to) {
            reply.bulk(array, start + Objects.checkFromToIndex(from, to, length), to - from);
        }
    }
}
