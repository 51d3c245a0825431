package dev.rondo.server.types.string;

import dev.rondo.server.encoding.StringBytes;
import java.util.Arrays;

/** A working copy of the string of a {@link HyperLogLog}, with room to insert runs. Not thread-safe. */
final class SketchBuffer {
    private static final int SPARE_BYTES = 64;

    private byte[] bytes;
    private int length;

    SketchBuffer(StringBytes string) {
        bytes = new byte[string.length() + SPARE_BYTES];
        length = string.read(0, bytes);
    }

    int length() {
        return length;
    }

    /** The array that starts with the string. Valid until the next {@link #splice}. */
    byte[] array() {
        return bytes;
    }

    /** Valid until the next {@link #splice}. */
    StringBytes view() {
        return StringBytes.of(bytes, 0, length);
    }

    /** Replaces {@code removed} bytes at {@code offset} by the first {@code count} bytes of {@code patch}. */
    void splice(int offset, int removed, byte[] patch, int count) {
        int newLength = length - removed + count;
        if (newLength > bytes.length) {
            bytes = Arrays.copyOf(bytes, newLength + SPARE_BYTES);
        }
        System.arraycopy(bytes, offset + removed, bytes, offset + count, length - offset - removed);
        System.arraycopy(patch, 0, bytes, offset, count);
        length = newLength;
    }
}
