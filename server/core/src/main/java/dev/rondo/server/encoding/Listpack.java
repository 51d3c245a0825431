package dev.rondo.server.encoding;

import static dev.rondo.server.encoding.ListpackElement.backLength;
import static dev.rondo.server.encoding.ListpackElement.backLengthBytes;
import static dev.rondo.server.encoding.ListpackElement.checkedLength;
import static dev.rondo.server.encoding.ListpackElement.encodedLength;
import static dev.rondo.server.encoding.ListpackElement.stringLength;
import static dev.rondo.server.encoding.ListpackElement.stringStart;
import static dev.rondo.server.encoding.ListpackElement.write;
import static dev.rondo.server.encoding.ListpackElement.writeLittleEndian;

import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of strings in one byte array: the compact encoding of small hashes and sets, and of the nodes of lists and
 * streams. The elements have the layout of Redis's listpack, so DUMP and RDB files take them unchanged. Small sorted
 * sets are converted to listpacks only for these files.
 *
 * <ul>
 *   <li>A string that is the canonical form of an integer is stored as an integer.
 *   <li>Elements are identified by their offset, which is valid until the next change.
 *   <li>A change moves all elements after it, except at the head if there is spare room. So listpacks should be small.
 * </ul>
 *
 * <p>Layout: 4 bytes of total length, 2 bytes of count (65535 = unknown), the elements, 0xff. This class keeps only the
 * elements. {@link ListpackElement} has their format.
 *
 * <p>The class is long because all of its operations work on the offsets of one array.
 *
 * @see <a href="https://github.com/antirez/listpack/blob/master/listpack.md">Listpack specification</a>
 */
public final class Listpack implements Packable {
    /** No element: the position before the first or after the last. */
    public static final int NONE = -1;

    public static final int HEADER_BYTES = 6;
    public static final int TERMINATOR_BYTES = 1;
    private static final int FIRST_BYTES = 24;
    private static final int UNKNOWN_COUNT = 0xffff;
    private static final int TERMINATOR = 0xff;
    private static final int MAX_SPARE_BYTES = 4096;

    private byte[] bytes;
    private int begin; // offset of the first element, if there is one
    private int end; // offset after the last element
    private int count;
    private boolean isBorrowed; // the array must be copied before a change

    public Listpack() {
        this(new byte[FIRST_BYTES], 0, 0, 0);
    }

    /** Takes ownership of an array with {@code count} valid elements in {@code [begin..end)}. */
    public Listpack(byte[] bytes, int begin, int end, int count) {
        this.bytes = bytes;
        this.begin = begin;
        this.end = end;
        this.count = count;
    }

    /** The listpack that consists of these bytes; null if they are not a listpack. Takes ownership of the array. */
    public static @Nullable Listpack of(byte[] bytes) {
        int count = checkedCount(bytes, 0, bytes.length, false);
        if (count >= 0) {
            return new Listpack(bytes, HEADER_BYTES, bytes.length - TERMINATOR_BYTES, count);
        }
        count = checkedCount(bytes, 0, bytes.length, true);
        return count < 0 ? null : of(convertBackLengths(bytes, count, false));
    }

    /** As {@link #toByteArray}, for Redis 8.8 and Valkey 9.1; see {@link ListpackElement#shortBackLengthBytes}. */
    public byte[] withShortBackLengths() {
        return convertBackLengths(toByteArray(), count, true);
    }

    /** Copies a valid listpack, and gives it the other form of back lengths. */
    private static byte[] convertBackLengths(byte[] pack, int elements, boolean toShort) {
        byte[] result = new byte[pack.length + (pack.length >> 14)]; // only elements of 16 KB or more can grow
        int to = HEADER_BYTES;
        for (int at = HEADER_BYTES; at < pack.length - TERMINATOR_BYTES; ) {
            int data = (int) ListpackElement.dataLength(pack, at);
            int shortBytes = ListpackElement.shortBackLengthBytes(data);
            System.arraycopy(pack, at, result, to, data);
            to = ListpackElement.writeBackLength(result, to, data, toShort ? shortBytes : backLengthBytes(data));
            at += data + (toShort ? backLengthBytes(data) : shortBytes);
        }
        frame(result, 0, to + TERMINATOR_BYTES, elements);
        return Arrays.copyOf(result, to + TERMINATOR_BYTES);
    }

    /** The number of elements of the listpack {@code bytes[from..to)}; negative if these bytes are not a listpack. */
    private static int checkedCount(byte[] bytes, int from, int to, boolean hasShortBackLengths) {
        int end = to - TERMINATOR_BYTES;
        if (end - from < HEADER_BYTES
                || LittleEndian.read(bytes, from, 4) != to - from
                || (bytes[end] & 0xff) != TERMINATOR) {
            return ListpackElement.DAMAGED;
        }
        int count = 0;
        for (int at = from + HEADER_BYTES; at < end; count++) {
            int length = checkedLength(bytes, at, end, hasShortBackLengths);
            if (length == ListpackElement.DAMAGED) {
                return length;
            }
            at += length;
        }
        int claimed = (int) LittleEndian.read(bytes, from + 4, 2);
        return claimed == UNKNOWN_COUNT || claimed == count ? count : ListpackElement.DAMAGED;
    }

    /** A listpack of these elements, without spare room. */
    public static Listpack ofElements(byte[][] elements) {
        int size = 0;
        for (byte[] element : elements) {
            size = Math.addExact(size, encodedLength(element));
        }
        byte[] bytes = new byte[size];
        int at = 0;
        for (byte[] element : elements) {
            at = write(bytes, at, element);
        }
        return new Listpack(bytes, 0, size, elements.length);
    }

    /** A copy of what {@link #pack} has written to {@code source[from..to)}. */
    public static Listpack unpack(byte[] source, int from, int to) {
        int start = from + COUNT_BYTES;
        return new Listpack(Packable.copyOut(source, start, to), 0, to - start, Packable.readCount(source, from));
    }

    // ---- reading ----

    public int count() {
        return count;
    }

    /** The length of {@link #toByteArray}. */
    public int sizeBytes() {
        return HEADER_BYTES + end - begin + TERMINATOR_BYTES;
    }

    /** The number of allocated bytes. */
    public int allocatedBytes() {
        return bytes.length;
    }

    /** The first element; {@link #NONE} if there is none. */
    public int first() {
        return begin == end ? NONE : begin;
    }

    /** The last element; {@link #NONE} if there is none. */
    public int last() {
        return begin == end ? NONE : before(end);
    }

    /** The element after the one at {@code at}; {@link #NONE} after the last. */
    public int next(int at) {
        int next = behind(at);
        return next == end ? NONE : next;
    }

    /** The element before the one at {@code at}; {@link #NONE} before the first. */
    public int previous(int at) {
        return at == begin ? NONE : before(at);
    }

    /**
     * The element at an index; {@link #NONE} if there is none. Negative indices count from the end (-1 is the last).
     */
    public int seek(long index) {
        long forward = index < 0 ? count + index : index;
        if (forward < 0 || forward >= count) {
            return NONE;
        }
        int at;
        if (forward <= count / 2) {
            at = begin;
            for (long i = 0; i < forward; i++) {
                at = behind(at);
            }
        } else {
            at = end;
            for (long i = count; i > forward; i--) {
                at = before(at);
            }
        }
        return at;
    }

    private int behind(int at) {
        return at + ListpackElement.length(bytes, at);
    }

    private int before(int at) {
        int data = backLength(bytes, at);
        return at - data - backLengthBytes(data);
    }

    /** Whether the element is stored as an integer. */
    public boolean isLong(int at) {
        return ListpackElement.isLong(bytes, at);
    }

    /** The value of an element that passes {@link #isLong}. */
    public long toLong(int at) {
        return ListpackElement.toLong(bytes, at);
    }

    /** The element as a string of bytes. */
    public byte[] get(int at) {
        if (isLong(at)) {
            return Ascii.decimal(toLong(at));
        }
        int start = stringStart(bytes, at);
        return Arrays.copyOfRange(bytes, start, start + (int) stringLength(bytes, at));
    }

    /** The length of {@link #get}. */
    public int length(int at) {
        return isLong(at) ? Ascii.length(toLong(at)) : (int) stringLength(bytes, at);
    }

    /** Whether {@link #get} would return these bytes. */
    public boolean holds(int at, byte[] value) {
        if (isLong(at)) {
            return Ascii.isLong(value) && Ascii.toLong(value) == toLong(at);
        }
        int length = (int) stringLength(bytes, at);
        return length == value.length && ListpackElement.matchesAt(value, bytes, stringStart(bytes, at));
    }

    /** The first element equal to {@code value}; {@link #NONE} if there is none. */
    public int find(byte[] value) {
        return find(value, 1);
    }

    /** As {@link #find(byte[])}, but compares only every {@code step}th element, starting with the first. */
    public int find(byte[] value, int step) {
        boolean number = Ascii.isLong(value);
        long wanted = number ? Ascii.toLong(value) : 0;
        for (int at = begin; at < end; ) {
            if (isLong(at)) {
                if (number && toLong(at) == wanted) {
                    return at;
                }
            } else if (holds(at, value)) { // a listpack from outside may have a number as a string
                return at;
            }
            for (int i = 0; i < step && at < end; i++) {
                at = behind(at);
            }
        }
        return NONE;
    }

    // ---- changing ----

    /** Makes sure that the array may be changed, and that a new one has room for {@code more} bytes. Offsets stay. */
    private void own(int more) {
        if (isBorrowed) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length, Math.addExact(end, more)));
            isBorrowed = false;
        }
    }

    public void append(byte[] value) {
        insert(end, value);
    }

    public void append(long value) {
        int room = shift(end, end, encodedLength(value)); // may replace the array
        write(bytes, room, value);
        count++;
    }

    /** Inserts a value before the element {@code at}. */
    public void insertBefore(int at, byte[] value) {
        insert(at, value);
    }

    private void insert(int at, byte[] value) {
        int room = shift(at, at, encodedLength(value)); // may replace the array
        write(bytes, room, value);
        count++;
    }

    /** Replaces the element {@code at}. Other elements move only if the new one has another size. */
    public void replace(int at, byte[] value) {
        int room = resize(at, encodedLength(value)); // may replace the array
        write(bytes, room, value);
    }

    /** The same for an integer. */
    public void replace(int at, long value) {
        int room = resize(at, encodedLength(value));
        write(bytes, room, value);
    }

    /** Gives the element {@code at} a new length, and returns its start. */
    private int resize(int at, int length) {
        int behind = behind(at);
        own(length);
        return length == behind - at ? at : shift(at, behind, length);
    }

    /** Removes {@code elements} elements, starting with the one at {@code at}. Returns the element that follows. */
    public int remove(int at, int elements) {
        int behind = at;
        for (int i = 0; i < elements; i++) {
            behind = behind(behind);
        }
        int follows = shift(at, behind, 0);
        count -= elements;
        return follows == end ? NONE : follows;
    }

    /**
     * Replaces the range {@code [from..to)} by {@code length} free bytes and returns their start. The elements after
     * the range move. At the head, nothing moves if there is enough spare room.
     */
    private int shift(int from, int to, int length) {
        own(length);
        if (from == begin && to >= length && !isMuchTooLarge(end - to + length)) {
            begin = to - length;
            return begin;
        }
        int newEnd = Math.addExact(end, length - (to - from));
        int size = newEnd - begin;
        int at = from;
        byte[] target = bytes;
        if (newEnd > bytes.length || isMuchTooLarge(size)) {
            target = new byte[Math.addExact(size, size / 8) + 8 & ~7];
            at = from - begin;
            System.arraycopy(bytes, begin, target, 0, at);
            newEnd = size;
            begin = 0;
        }
        System.arraycopy(bytes, to, target, at + length, end - to);
        bytes = target;
        end = newEnd;
        return at;
    }

    private boolean isMuchTooLarge(int size) {
        return size < bytes.length / 4 && bytes.length > 64;
    }

    /**
     * Makes room after the last element for one more, and for others to come: about as many bytes as there are already,
     * up to {@link #MAX_SPARE_BYTES}. {@link #trim} releases what they did not use.
     */
    void reserveBehind(byte[] element) {
        int needed = encodedLength(element);
        if (needed > bytes.length - end) {
            room(begin, Math.addExact(needed, spare(needed)));
        }
    }

    /** As {@link #reserveBehind}, but before the first element. */
    void reserveInFront(byte[] element) {
        int needed = encodedLength(element);
        if (needed > begin) {
            room(Math.addExact(needed, spare(needed)), bytes.length - end);
        }
    }

    private int spare(int needed) {
        return Math.min(Math.addExact(end - begin, needed), MAX_SPARE_BYTES);
    }

    /**
     * As {@link #trim}. Returns an empty listpack that uses the old array again, with all room before or after its
     * elements.
     */
    public Listpack trimAndPassOn(boolean roomInFront) {
        own(0);
        byte[] old = bytes;
        room(0, 0);
        int start = roomInFront ? old.length : 0;
        return new Listpack(old, start, start, 0);
    }

    /** Adds an element at the end. Unlike {@link #append}, this keeps all room that was reserved. */
    public void push(byte[] element) {
        reserveBehind(element);
        own(0);
        write(bytes, end, element);
        end += encodedLength(element);
        count++;
    }

    /** As {@link #push}, but before the first element. */
    public void pushInFront(byte[] element) {
        reserveInFront(element);
        own(0);
        begin -= encodedLength(element);
        write(bytes, begin, element);
        count++;
    }

    /** Releases spare memory. */
    public void trim() {
        if (!isTrimmed()) {
            room(0, 0);
        }
    }

    /** Whether there is no spare memory. */
    public boolean isTrimmed() {
        return bytes.length == end - begin;
    }

    /** Gives the elements this many free bytes before and after them. */
    private void room(int inFront, int behind) {
        int size = end - begin;
        byte[] target = new byte[Math.addExact(Math.addExact(inFront, size), behind)];
        System.arraycopy(bytes, begin, target, inFront, size);
        bytes = target;
        isBorrowed = false;
        begin = inFront;
        end = inFront + size;
    }

    // ---- in bulk ----

    /**
     * The array with the bytes of an element that is not an integer, from {@link #start} on. Valid until the next
     * change.
     */
    public byte[] array() {
        return bytes;
    }

    /** The start in {@link #array} of an element that is not an integer. */
    public int start(int at) {
        return stringStart(bytes, at);
    }

    /** Moves the elements from {@code at} on into a new listpack. */
    public Listpack splitOff(int at) {
        int moved = 0;
        for (int each = at; each < end; each = behind(each)) {
            moved++;
        }
        Listpack rest = new Listpack(Arrays.copyOfRange(bytes, at, end), 0, end - at, moved);
        shift(at, end, 0);
        count -= moved;
        return rest;
    }

    /** Appends the elements of another listpack. */
    public void appendAll(Listpack other) {
        int length = other.end - other.begin;
        int at = shift(end, end, length);
        System.arraycopy(other.bytes, other.begin, bytes, at, length);
        count += other.count;
    }

    /**
     * Removes elements equal to {@code value} in one pass, at most {@code most}. Removes the last ones if
     * {@code fromTail}.
     *
     * @return number of removed elements
     */
    public int removeAll(byte[] value, long most, boolean fromTail) {
        int[] found = matches(value, most, fromTail);
        if (found.length == 0) {
            return 0;
        }
        own(0);
        int target = found[0];
        for (int i = 0; i < found.length; i++) {
            int from = behind(found[i]);
            int to = i + 1 < found.length ? found[i + 1] : end;
            System.arraycopy(bytes, from, bytes, target, to - from);
            target += to - from;
        }
        shift(target, end, 0);
        count -= found.length;
        return found.length;
    }

    /** The first or last {@code most} elements equal to {@code value}, in ascending order. */
    private int[] matches(byte[] value, long most, boolean fromTail) {
        int[] found = new int[4];
        int matches = 0;
        for (int at = fromTail ? last() : first(); at != NONE && matches < most; ) {
            if (holds(at, value)) {
                found = matches == found.length ? Arrays.copyOf(found, 2 * matches) : found;
                found[matches++] = at;
            }
            at = fromTail ? previous(at) : next(at);
        }
        int[] result = Arrays.copyOf(found, matches);
        Arrays.sort(result);
        return result;
    }

    // ---- as a whole ----

    public Listpack copy() {
        return new Listpack(Arrays.copyOfRange(bytes, begin, end), 0, end - begin, count);
    }

    /** A copy that takes constant time. Both listpacks use the same array, and each copies it before a change. */
    public Listpack share() {
        Listpack other = new Listpack(bytes, begin, end, count);
        other.isBorrowed = true;
        isBorrowed = true;
        return other;
    }

    @Override
    public int packedBytes() {
        return COUNT_BYTES + end - begin;
    }

    @Override
    public void pack(byte[] target, int at) {
        Packable.writeCount(target, at, count);
        System.arraycopy(bytes, begin, target, at + COUNT_BYTES, end - begin);
    }

    /** The bytes in Redis's layout. */
    public byte[] toByteArray() {
        byte[] result = new byte[sizeBytes()];
        copyTo(result, 0);
        return result;
    }

    /** Writes the {@link #sizeBytes} bytes of Redis's layout into an array. */
    public void copyTo(byte[] target, int at) {
        System.arraycopy(bytes, begin, target, at + HEADER_BYTES, end - begin);
        frame(target, at, sizeBytes(), count);
    }

    /** Writes the header and the terminator of the listpack that has {@code sizeBytes} from {@code at} on. */
    private static void frame(byte[] target, int at, int sizeBytes, int elements) {
        writeLittleEndian(target, at, sizeBytes, 4);
        writeLittleEndian(target, at + 4, Math.min(elements, UNKNOWN_COUNT), 2);
        target[at + sizeBytes - TERMINATOR_BYTES] = (byte) TERMINATOR;
    }
}
