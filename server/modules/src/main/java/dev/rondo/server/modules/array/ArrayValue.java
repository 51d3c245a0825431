package dev.rondo.server.modules.array;

import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Strings at any {@link Indexes}, and a cursor for the next insertion. It is a sorted map of the {@link Slice}s that
 * have elements. So holes cost neither memory nor time, and equal arrays have the same layout on every node.
 */
final class ArrayValue extends Value {
    private static final long OWN_BYTES = 104; // with the map
    private static final long MAP_ENTRY_BYTES = 40;

    /** The entry in the map, its key, the slice, and the header of its array. */
    static final long SLICE_BYTES = MAP_ENTRY_BYTES + 24 + 24 + 20;

    private final NavigableMap<Long, Slice> slices = new TreeMap<>();
    private long size;
    private long elementBytes;
    private long cursor;

    record Element(long index, byte[] bytes) {
        void reply(ReplyWriter reply) {
            reply.array(2);
            Indexes.reply(reply, index);
            reply.bulk(bytes);
        }
    }

    @Override
    public ArrayType type() {
        return ArrayType.ARRAY;
    }

    @Override
    public String encoding() {
        return "sliced-array";
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public long footprintBytes() {
        return OWN_BYTES + SLICE_BYTES * slices.size() + elementBytes;
    }

    /** The memory of an element in a slice. */
    static long bytesOf(byte[] element) {
        return ObjectSize.REFERENCE + ObjectSize.ofArray(element.length);
    }

    @Override
    public ArrayValue copy() {
        ArrayValue copy = new ArrayValue();
        copy.slices.putAll(slices);
        copy.size = size;
        copy.elementBytes = elementBytes;
        copy.cursor = cursor;
        return copy;
    }

    int sliceCount() {
        return slices.size();
    }

    /** The highest used index plus one. */
    long length() {
        Map.Entry<Long, Slice> last = slices.lastEntry();
        return last == null
                ? 0
                : Slice.indexOf(
                                last.getKey(),
                                Long.highestOneBit(last.getValue().used()))
                        + 1;
    }

    /** The index after the last insertion; 0 if there was none. */
    long cursor() {
        return cursor;
    }

    void seek(long index) {
        cursor = index;
    }

    /** The index before another one, if the array is seen as a ring. */
    long before(long index) {
        return (index == 0 ? length() : index) - 1;
    }

    byte @Nullable [] get(long index) {
        Slice slice = slices.getOrDefault(Slice.numberOf(index), Slice.EMPTY);
        return slice.has(Slice.bitOf(index)) ? slice.get(Slice.bitOf(index)) : null;
    }

    /** Keeps the given bytes, which must never change. */
    void set(long index, byte[] element) {
        long bit = Slice.bitOf(index);
        Slice old = slices.getOrDefault(Slice.numberOf(index), Slice.EMPTY);
        slices.put(Slice.numberOf(index), old.with(bit, element));
        size++;
        elementBytes += bytesOf(element);
        if (old.has(bit)) {
            subtract(old.get(bit));
        }
    }

    /** Writes at the cursor and advances it. */
    void insert(byte[] element) {
        set(cursor, element);
        cursor++;
    }

    void remove(Range range) {
        for (Iterator<Map.Entry<Long, Slice>> touched = slicesOf(range); touched.hasNext(); ) {
            Map.Entry<Long, Slice> entry = touched.next();
            long bits = Slice.bitsOf(entry.getKey(), range.low(), range.high());
            Slice removed = entry.getValue().select(bits);
            if (removed.used() == entry.getValue().used()) {
                touched.remove();
            } else {
                entry.setValue(entry.getValue().select(~bits));
            }
            for (byte[] element : removed.elements()) {
                subtract(element);
            }
        }
    }

    private void subtract(byte[] element) {
        size--;
        elementBytes -= bytesOf(element);
    }

    /** The elements of a range, in its direction. The array must not change during an iteration. */
    Iterable<Element> in(Range range) {
        return () -> new Elements(slicesOf(range), range);
    }

    private Iterator<Map.Entry<Long, Slice>> slicesOf(Range range) {
        return (range.descends() ? slices.descendingMap() : slices)
                .subMap(Slice.numberOf(range.start()), true, Slice.numberOf(range.end()), true)
                .entrySet()
                .iterator();
    }

    private static final class Elements implements Iterator<Element> {
        private final Iterator<Map.Entry<Long, Slice>> slices;
        private final Range range;
        private Map.Entry<Long, Slice> present = Map.entry(0L, Slice.EMPTY);
        private long unseen; // bits of the present slice

        Elements(Iterator<Map.Entry<Long, Slice>> slices, Range range) {
            this.slices = slices;
            this.range = range;
        }

        @Override
        public boolean hasNext() {
            while (unseen == 0 && slices.hasNext()) {
                present = slices.next();
                unseen = present.getValue().used() & Slice.bitsOf(present.getKey(), range.low(), range.high());
            }
            return unseen != 0;
        }

        @Override
        public Element next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            long bit = range.descends() ? Long.highestOneBit(unseen) : Long.lowestOneBit(unseen);
            unseen ^= bit;
            return new Element(
                    Slice.indexOf(present.getKey(), bit), present.getValue().get(bit));
        }
    }
}
