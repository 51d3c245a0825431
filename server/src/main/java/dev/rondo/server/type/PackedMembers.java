package dev.rondo.server.type;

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
final class PackedMembers implements MemberStore, Packing.Elements {
    /** Maximum bytes of a compact set, regardless of the configured limits. */
    private static final int MAX_BYTES = 1 << 30;

    private static final int NONE = -1;
    private static final int MAX_LENGTH_BYTES = 5;
    private static final int FIRST_BYTES = 32;
    /**
     * What a member and its score take in a listpack at most, besides the member itself. No score has 40 characters.
     */
    private static final int MAX_PAIR_OVERHEAD_BYTES = 2 * ListpackElement.MAX_OVERHEAD_BYTES + 40;

    private static final VarHandle DOUBLES =
            MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.LITTLE_ENDIAN);

    private byte[] bytes;
    private int begin; // offset of the first member
    private int end;
    private int count;
    private boolean isBorrowed; // the array must be copied before a change

    PackedMembers() {
        this(new byte[FIRST_BYTES], 0, 0);
    }

    private PackedMembers(byte[] bytes, int end, int count) {
        this.bytes = bytes;
        this.end = end;
        this.count = count;
    }

    /** What {@link #pack} has written to the end of an array. The result never changes this array. */
    static PackedMembers borrowing(byte[] source, int at) {
        PackedMembers members = new PackedMembers(source, source.length, source[at] & 0xff);
        members.begin = at + 1;
        members.isBorrowed = true;
        return members;
    }

    /** Whether there is room for this member. */
    boolean hasRoomFor(byte[] member) {
        return hasRoomFor(member.length);
    }

    private boolean hasRoomFor(int memberBytes) {
        return (long) end + memberBytes + 1 + Double.BYTES + MAX_LENGTH_BYTES <= MAX_BYTES;
    }

    @Override
    public int size() {
        return count;
    }

    // ---- walking: an entry is identified by the offset of its first byte ----

    private double scoreAt(int at) {
        int length = bytes[at];
        return length == Double.BYTES
                ? (double) DOUBLES.get(bytes, at + 1)
                : (double) ListpackElement.signedLittleEndian(bytes, at + 1, length);
    }

    private int memberStart(int at) {
        int start = at + 1 + bytes[at];
        while (bytes[start] < 0) {
            start++;
        }
        return start + 1;
    }

    private int memberEnd(int at) {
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
        int at = begin;
        for (int i = 0; i < rank; i++) {
            at = memberEnd(at);
        }
        return at;
    }

    private int find(byte[] member) {
        for (int at = begin; at < end; ) {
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
        for (int at = begin; at < found; at = memberEnd(at)) {
            rank++;
        }
        return rank;
    }

    @Override
    public int countBefore(Bound bound) {
        int rank = 0;
        for (int at = begin; at < end; rank++) {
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
            offsets[i] = i == 0 ? begin : memberEnd(offsets[i - 1]);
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
        write(at, member, 0, member.length, score);
    }

    private static int entryBytes(int memberBytes, double score) {
        return 1 + scoreBytes(score) + lengthBytes(memberBytes) + memberBytes;
    }

    private static int scoreBytes(double score) {
        long integer = (long) score;
        return (double) integer == score ? ListpackElement.signedLength(integer) : Double.BYTES;
    }

    /** Writes one more entry into free room. Its member is {@code source[from..from + length)}. */
    private void write(int at, byte[] source, int from, int length, double score) {
        int lengthBytes = lengthBytes(length);
        int scoreBytes = scoreBytes(score);
        bytes[at] = (byte) scoreBytes;
        if (scoreBytes == Double.BYTES) {
            DOUBLES.set(bytes, at + 1, score);
        } else {
            ListpackElement.writeLittleEndian(bytes, at + 1, (long) score, scoreBytes);
        }
        int start = at + 1 + scoreBytes;
        for (int rest = length, i = 0; i < lengthBytes; i++, rest >>>= 7) {
            bytes[start++] = (byte) (rest & 0x7f | (i == lengthBytes - 1 ? 0 : 0x80));
        }
        System.arraycopy(source, from, bytes, start, length);
        count++;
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
        if (isBorrowed || newEnd > bytes.length || newEnd < bytes.length / 4 && bytes.length > 2 * FIRST_BYTES) {
            target = new byte[newEnd + newEnd / 8 + 8 & ~7];
            System.arraycopy(bytes, 0, target, 0, from);
        }
        System.arraycopy(bytes, to, target, from + length, end - to);
        bytes = target;
        isBorrowed = false;
        end = newEnd;
    }

    // ---- as a whole ----

    /** See {@link SortedSetValue#of}. */
    static @Nullable PackedMembers of(Listpack pack) {
        PackedMembers members = new PackedMembers(new byte[pack.sizeBytes()], 0, 0);
        if (!members.replaceBy(pack)) {
            return null;
        }
        return members.bytes.length - members.end > members.end / 8 + FIRST_BYTES ? members.copy() : members;
    }

    /**
     * Replaces all members by those of a listpack. Returns false if it is not a sorted set; then the members are
     * undefined. The array must not be borrowed.
     */
    boolean replaceBy(Listpack pack) {
        assert !isBorrowed;
        end = begin;
        count = 0;
        int last = NONE;
        for (int at = pack.first(); at != Listpack.NONE; ) {
            int scoreAt = pack.next(at);
            int added = end;
            if (scoreAt == Listpack.NONE
                    || !appendElement(pack, at, scoreOf(pack, scoreAt))
                    || last != NONE && !areInOrder(last, added)) {
                return false;
            }
            last = added;
            at = pack.next(scoreAt);
        }
        return true;
    }

    private static double scoreOf(Listpack pack, int at) {
        return pack.isLong(at) ? (double) pack.toLong(at) : ScoreText.parse(pack.get(at));
    }

    /** Returns false if the score is not a number, or if there is no room. */
    private boolean appendElement(Listpack pack, int at, double score) {
        int length = pack.length(at);
        if (Double.isNaN(score) || !hasRoomFor(length)) {
            return false;
        }
        int newEnd = end + entryBytes(length, score);
        bytes = withRoom(bytes, newEnd);
        if (pack.isLong(at)) {
            write(end, pack.get(at), 0, length, score);
        } else {
            write(end, pack.array(), pack.start(at), length, score);
        }
        end = newEnd;
        return true;
    }

    /** Entries are ordered by their scores, and then by the bytes of their members. */
    private boolean areInOrder(int one, int other) {
        double score = scoreAt(one);
        double otherScore = scoreAt(other);
        return score == otherScore
                ? Arrays.compareUnsigned(
                                bytes, memberStart(one), memberEnd(one), bytes, memberStart(other), memberEnd(other))
                        < 0
                : score < otherScore;
    }

    /** See {@link SortedSetValue#pack}. */
    Listpack toListpack() {
        byte[] target = new byte[end - begin + count + MAX_PAIR_OVERHEAD_BYTES];
        int size = 0;
        for (int at = begin; at < end; ) {
            double score = scoreAt(at);
            int start = memberStart(at);
            at = memberEnd(at);
            target = withRoom(target, Math.addExact(size, at - start + MAX_PAIR_OVERHEAD_BYTES));
            size = ListpackElement.write(target, size, bytes, start, at);
            size = ScoreText.isInteger(score)
                    ? ListpackElement.write(target, size, (long) score)
                    : ListpackElement.write(target, size, ScoreText.packed(score));
        }
        return new Listpack(target, 0, size, 2 * count);
    }

    private static byte[] withRoom(byte[] array, int length) {
        return length <= array.length ? array : Arrays.copyOf(array, Math.max(length, length + length / 2));
    }

    @Override
    public PackedMembers copy() {
        return new PackedMembers(Arrays.copyOfRange(bytes, begin, end), end - begin, count);
    }

    @Override
    public int packedBytes() {
        return 1 + end - begin;
    }

    @Override
    public void pack(byte[] target, int at) {
        target[at] = (byte) count;
        System.arraycopy(bytes, begin, target, at + 1, end - begin);
    }

    @Override
    public long footprintBytes() {
        return ObjectSize.of(ObjectSize.REFERENCE + 3 * 4 + 1) + ObjectSize.ofArray(bytes.length);
    }
}
