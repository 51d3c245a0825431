package dev.rondo.compat.simulation.disk;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A sequence of bytes in pages. A page of zeros is not stored, and all bytes beyond the length are zero. */
final class Pages {
    private static final int PAGE_BYTES = 4096;
    private static final byte[] ZEROS = new byte[PAGE_BYTES];

    private final NavigableMap<Long, byte[]> byIndex = new TreeMap<>();
    private long length;

    /** Whether the next bytes of a buffer are all zero. Leaves its position alone. */
    static boolean isZero(ByteBuffer bytes, int count) {
        for (int done = 0; done < count; done += PAGE_BYTES) {
            int step = Math.min(PAGE_BYTES, count - done);
            if (bytes.slice(bytes.position() + done, step).mismatch(ByteBuffer.wrap(ZEROS, 0, step)) >= 0) {
                return false;
            }
        }
        return true;
    }

    long length() {
        return length;
    }

    long storedBytes() {
        return (long) byIndex.size() * PAGE_BYTES;
    }

    void read(long position, ByteBuffer into, int count) {
        for (long at = position, end = position + count; at < end; ) {
            int offset = (int) (at % PAGE_BYTES);
            int step = (int) Math.min(PAGE_BYTES - offset, end - at);
            into.put(byIndex.getOrDefault(at / PAGE_BYTES, ZEROS), offset, step);
            at += step;
        }
    }

    /** Writes bytes, or zeros if there are none. The length grows as needed. */
    void write(long position, byte @Nullable [] bytes, int from, int count) {
        for (int done = 0; done < count; ) {
            long index = (position + done) / PAGE_BYTES;
            int offset = (int) ((position + done) % PAGE_BYTES);
            int step = Math.min(PAGE_BYTES - offset, count - done);
            if (bytes == null || Arrays.equals(bytes, from + done, from + done + step, ZEROS, 0, step)) {
                clear(index, offset, step);
            } else {
                byte[] page = byIndex.computeIfAbsent(index, _ -> new byte[PAGE_BYTES]);
                System.arraycopy(bytes, from + done, page, offset, step);
            }
            done += step;
        }
        length = Math.max(length, position + count);
    }

    /** Cuts the bytes, or extends them with zeros. */
    void resize(long newLength) {
        if (newLength < length) {
            int offset = (int) (newLength % PAGE_BYTES);
            clear(newLength / PAGE_BYTES, offset, PAGE_BYTES - offset);
            byIndex.tailMap(newLength / PAGE_BYTES, false).clear();
        }
        length = newLength;
    }

    private void clear(long index, int offset, int count) {
        byte[] page = byIndex.get(index);
        if (page != null) {
            Arrays.fill(page, offset, offset + count, (byte) 0);
            if (Arrays.equals(page, ZEROS)) {
                byIndex.remove(index);
            }
        }
    }

    /** Takes the content of other pages. Returns whether that has changed anything. */
    boolean copyFrom(Pages other) {
        boolean changed = byIndex.keySet().retainAll(other.byIndex.keySet()) || length != other.length;
        for (Map.Entry<Long, byte[]> page : other.byIndex.entrySet()) {
            if (!Arrays.equals(page.getValue(), byIndex.get(page.getKey()))) {
                byIndex.put(page.getKey(), page.getValue().clone());
                changed = true;
            }
        }
        length = other.length;
        return changed;
    }
}
