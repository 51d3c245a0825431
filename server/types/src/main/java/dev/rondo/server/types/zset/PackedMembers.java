package dev.rondo.server.types.zset;

import dev.rondo.server.encoding.Listpack;
import dev.rondo.server.encoding.ListpackElement;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.encoding.Packable;
import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.resp.Ascii;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The compact encoding of small sorted sets: one array with all members in order. Every operation walks the array. As
 * in Redis's compact encoding, minus zero becomes zero. Each member has four parts:
 *
 * <ol>
 *   <li>the length of its score, in one byte
 *   <li>the score: an integer of up to 7 bytes, or a double of 8
 *   <li>its own length, with 7 bits in each byte, lowest first
 *   <li>its bytes
 * </ol>
 */
final class PackedMembers implements MemberStore, Packable {
    /** Maximum bytes of a compact set, regardless of the configured limits. */
    private static final int MAX_BYTES = 1 << 30;

    private static final int NONE = -1;
    private static final int FIRST_BYTES = 32;
    /** What an entry takes at most, besides the member itself. */
    private static final int MAX_OVERHEAD_BYTES = 1 + Double.BYTES + 5;
    /** What a member and its score take in a listpack at most, besides the member itself. */
    private static final int MAX_PAIR_OVERHEAD_BYTES = 2 * ListpackElement.MAX_OVERHEAD_BYTES + ScoreText.MAX_BYTES;

    private static final VarHandle DOUBLES =
            MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.LITTLE_ENDIAN);

    private byte[] bytes;
    private int end;
    private int count;

    PackedMembers() {
        this(new byte[FIRST_BYTES], 0, 0);
    }

    private PackedMembers(byte[] bytes, int end, int count) {
        this.bytes = bytes;
        this.end = end;
        this.count = count;
    }

    /** A copy of what {@link #pack} has written to {@code source[from..to)}. */
    static PackedMembers unpack(byte[] source, int from, int to) {
        int start = from + COUNT_BYTES;
        return new PackedMembers(Packable.copyOut(source, start, to), to - start, Packable.readCount(source, from));
    }

    /** Whether there is room for this member. */
    boolean hasRoomFor(byte[] member) {
        return (long) end + member.length + MAX_OVERHEAD_BYTES <= MAX_BYTES;
    }

    @Override
    public int size() {
        return count;
    }

    // ---- walking: an entry is identified by the offset of its first byte ----

    private double scoreAt(int at) {
        return scoreAt(bytes, at);
    }

    private int memberStart(int at) {
        return memberStart(bytes, at);
    }

    private int memberEnd(int at) {
        return memberEnd(bytes, at);
    }

    private static double scoreAt(byte[] bytes, int at) {
        int length = bytes[at];
        return length == Double.BYTES
                ? (double) DOUBLES.get(bytes, at + 1)
                : (double) ListpackElement.signedLittleEndian(bytes, at + 1, length);
    }

    private static int memberStart(byte[] bytes, int at) {
        int start = at + 1 + bytes[at];
        while (bytes[start] < 0) {
            start++;
        }
        return start + 1;
    }

    private static int memberEnd(byte[] bytes, int at) {
        int start = at + 1 + bytes[at];
        int length = bytes[start] & 0x7f;
        for (int shift = 7; bytes[start] < 0; shift += 7) {
            length |= (bytes[++start] & 0x7f) << shift;
        }
        return start + 1 + length;
    }

    private byte[] memberAt(int at) {
        return Arrays.copyOfRange(bytes, memberStart(at), memberEnd(at));
    }

    /** The offset of the entry at a rank. For the rank after the last, this is the end of all entries. */
    private int seek(int rank) {
        int at = 0;
        for (int i = 0; i < rank; i++) {
            at = memberEnd(at);
        }
        return at;
    }

    private int find(byte[] member) {
        for (int at = 0; at < end; ) {
            int memberEnd = memberEnd(at);
            int start = memberStart(at);
            if (memberEnd - start == member.length && ListpackElement.matchesAt(member, bytes, start)) {
                return at;
            }
            at = memberEnd;
        }
        return NONE;
    }

    @Override
    public double score(byte[] member) {
        int at = find(member);
        return at == NONE ? Double.NaN : scoreAt(at);
    }

    @Override
    public int rank(byte[] member) {
        int found = find(member);
        if (found == NONE) {
            return -1;
        }
        int rank = 0;
        for (int at = 0; at < found; at = memberEnd(at)) {
            rank++;
        }
        return rank;
    }

    @Override
    public int countBefore(Bound bound) {
        int rank = 0;
        for (int at = 0; at < end; rank++) {
            int memberEnd = memberEnd(at);
            if (!bound.isBefore(scoreAt(at), bytes, memberStart(at), memberEnd)) {
                break;
            }
            at = memberEnd;
        }
        return rank;
    }

    @Override
    public void forEach(int from, boolean downwards, SortedSetValue.Visitor visitor) {
        if (downwards) {
            downwards(from, visitor);
            return;
        }
        for (int at = seek(from); at < end; at = memberEnd(at)) {
            if (!visitor.visit(memberAt(at), scoreAt(at))) {
                return;
            }
        }
    }

    private void downwards(int from, SortedSetValue.Visitor visitor) {
        int[] offsets = new int[from + 1];
        for (int i = 0; i <= from; i++) {
            offsets[i] = i == 0 ? 0 : memberEnd(offsets[i - 1]);
        }
        for (int i = from; i >= 0; i--) {
            if (!visitor.visit(memberAt(offsets[i]), scoreAt(offsets[i]))) {
                return;
            }
        }
    }

    @Override
    public long scan(long cursor, SortedSetValue.Visitor visitor) {
        forEach(0, false, visitor);
        return 0;
    }

    // ---- changing ----

    @Override
    public void add(byte[] member, double score) {
        insert(seek(countBefore(Bound.member(score, member))), member, score);
    }

    /** Adds a member that comes after all others. */
    void append(byte[] member, double score) {
        insert(end, member, score);
    }

    private void insert(int at, byte[] member, double score) {
        shift(at, at, entryBytes(member.length, score));
        System.arraycopy(member, 0, bytes, writeHead(bytes, at, score, member.length), member.length);
        count++;
    }

    private static int entryBytes(int memberBytes, double score) {
        return 1 + scoreBytes(score) + lengthBytes(memberBytes) + memberBytes;
    }

    private static int scoreBytes(double score) {
        long integer = (long) score;
        return (double) integer == score ? ListpackElement.signedLength(integer) : Double.BYTES;
    }

    /** Writes the parts of an entry that precede its member, and returns their end. */
    private static int writeHead(byte[] target, int at, double score, int memberBytes) {
        int scoreBytes = scoreBytes(score);
        target[at] = (byte) scoreBytes;
        if (scoreBytes == Double.BYTES) {
            DOUBLES.set(target, at + 1, score);
        } else {
            ListpackElement.writeLittleEndian(target, at + 1, (long) score, scoreBytes);
        }
        int next = at + 1 + scoreBytes;
        int rest = memberBytes;
        for (; rest > 0x7f; rest >>>= 7) {
            target[next++] = (byte) (rest | 0x80);
        }
        target[next] = (byte) rest;
        return next + 1;
    }

    private static int lengthBytes(int length) {
        return Math.max(1, (Integer.SIZE - Integer.numberOfLeadingZeros(length) + 6) / 7);
    }

    @Override
    public void update(byte[] member, double score) {
        remove(member);
        add(member, score);
    }

    @Override
    public boolean remove(byte[] member) {
        int at = find(member);
        if (at == NONE) {
            return false;
        }
        shift(at, memberEnd(at), 0);
        count--;
        return true;
    }

    @Override
    public void removeRange(int from, int removed) {
        int start = seek(from);
        int behind = start;
        for (int i = 0; i < removed; i++) {
            behind = memberEnd(behind);
        }
        shift(start, behind, 0);
        count -= removed;
    }

    /** Replaces the range {@code [from..to)} by {@code length} free bytes. */
    private void shift(int from, int to, int length) {
        int newEnd = end + length - (to - from);
        byte[] target = bytes;
        if (newEnd > bytes.length || newEnd < bytes.length / 4 && bytes.length > 2 * FIRST_BYTES) {
            target = new byte[newEnd + newEnd / 8 + 8 & ~7];
            System.arraycopy(bytes, 0, target, 0, from);
        }
        System.arraycopy(bytes, to, target, from + length, end - to);
        bytes = target;
        end = newEnd;
    }

    // ---- as a whole ----

    /** See {@link SortedSetValue#of}. */
    static @Nullable PackedMembers of(Listpack pack) {
        PackedMembers members = new PackedMembers(new byte[pack.sizeBytes() + MAX_OVERHEAD_BYTES], 0, 0);
        if (pack.count() > 0 && !members.replaceBy(pack.array(), pack.first(), pack.count())) {
            return null;
        }
        return members.bytes.length - members.end > members.end / 8 + FIRST_BYTES ? members.copy() : members;
    }

    /**
     * Replaces all members by some valid elements of a listpack, which begin at {@code from}. Returns false if they are
     * not a sorted set; then the members are undefined.
     */
    private boolean replaceBy(byte[] source, int from, int elements) {
        byte[] target = bytes; // avoids the garbage collector's read barrier in the loop
        int size = 0;
        int lastStart = NONE;
        double lastScore = 0;
        for (int at = from, left = elements; left > 1; left -= 2) {
            int scoreAt = at + ListpackElement.length(source, at);
            double score = scoreOf(source, scoreAt);
            boolean isNumber = ListpackElement.isLong(source, at);
            byte[] member = isNumber ? Ascii.decimal(ListpackElement.toLong(source, at)) : source;
            int length = isNumber ? member.length : (int) ListpackElement.stringLength(source, at);
            if (Double.isNaN(score) || length > MAX_BYTES - MAX_OVERHEAD_BYTES - size) {
                return false;
            }
            target = withRoom(target, size + MAX_OVERHEAD_BYTES + length);
            int start = writeHead(target, size, score, length);
            System.arraycopy(member, isNumber ? 0 : ListpackElement.stringStart(source, at), target, start, length);
            boolean isInOrder = lastStart == NONE
                    || score > lastScore
                    || score == lastScore
                            && Arrays.compareUnsigned(target, lastStart, size, target, start, start + length) < 0;
            if (!isInOrder) {
                return false;
            }
            lastScore = score;
            lastStart = start;
            size = start + length;
            at = scoreAt + ListpackElement.length(source, scoreAt);
        }
        bytes = target;
        end = size;
        count = elements / 2;
        return elements % 2 == 0;
    }

    private static double scoreOf(byte[] source, int at) {
        if (ListpackElement.isLong(source, at)) {
            return (double) ListpackElement.toLong(source, at);
        }
        int start = ListpackElement.stringStart(source, at);
        return ScoreText.parse(source, start, start + (int) ListpackElement.stringLength(source, at));
    }

    /** See {@link SortedSetValue#pack}. */
    Listpack toListpack() {
        byte[] target = new byte[end + count + MAX_PAIR_OVERHEAD_BYTES];
        int size = 0;
        for (int at = 0; at < end; ) {
            int next = memberEnd(at);
            target = withRoom(target, Math.addExact(size, next - at + MAX_PAIR_OVERHEAD_BYTES));
            size = writePair(bytes, at, next, target, size);
            at = next;
        }
        return new Listpack(target, 0, size, 2 * count);
    }

    /** Writes the entry {@code source[from..to)} as two elements of a listpack, and returns their end. */
    private static int writePair(byte[] source, int from, int to, byte[] target, int targetAt) {
        int at = ListpackElement.write(target, targetAt, source, memberStart(source, from), to);
        double score = scoreAt(source, from);
        if (ScoreText.isInteger(score)) {
            return ListpackElement.write(target, at, (long) score);
        }
        int text = at + 1; // where the element has it, so no other array is needed
        return ListpackElement.write(target, at, target, text, ScoreText.write(score, target, text));
    }

    private static byte[] withRoom(byte[] array, int length) {
        return length <= array.length ? array : Arrays.copyOf(array, Math.max(length, length + length / 2));
    }

    @Override
    public PackedMembers copy() {
        return new PackedMembers(Arrays.copyOf(bytes, end), end, count);
    }

    @Override
    public int packedBytes() {
        return COUNT_BYTES + end;
    }

    @Override
    public void pack(byte[] target, int at) {
        Packable.writeCount(target, at, count);
        System.arraycopy(bytes, 0, target, at + COUNT_BYTES, end);
    }

    @Override
    public long footprintBytes() {
        return ObjectSize.of(ObjectSize.REFERENCE + 2 * 4) + ObjectSize.ofArray(bytes.length);
    }
}
