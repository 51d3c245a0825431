package dev.rondo.server.types.zset;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.Sortable;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.Listpack;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.encoding.Packable;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A sorted set: unique members with scores, ordered by score and then by bytes. Small sets are packed into one array.
 * Large sets are indexed: every change, and every search by rank, score or bytes, takes O(log N). A score is never NaN.
 *
 * <p>All ranges are ranges of ranks, because the members that a range selects are neighbours. Ranks start with 0.
 */
public final class SortedSetValue extends Value implements Sortable {
    /** Receives members and their scores. Returns whether to continue. */
    @FunctionalInterface
    public interface Visitor {
        boolean visit(byte[] member, double score);
    }

    /** A member with its score. */
    public record Scored(byte[] member, double score) {}

    private static final long OBJECT_BYTES = ObjectSize.of(ObjectSize.REFERENCE + 8);

    private MemberStore members;

    /** An empty set in the compact encoding. */
    public SortedSetValue() {
        this(new PackedMembers());
    }

    /**
     * An empty set in the encoding of large sets. It keeps minus zero, and adding a member never walks the whole set.
     */
    public static SortedSetValue indexed() {
        return new SortedSetValue(new IndexedMembers());
    }

    /**
     * An empty set in the encoding that Redis chooses if {@code members} members are about to be added, starting with
     * {@code first}. Duplicate members count twice.
     */
    public static SortedSetValue expecting(byte[] first, int members, Limits limits) {
        boolean small = members <= limits.zsetEntries() && first.length <= limits.zsetValueBytes();
        return small ? new SortedSetValue() : indexed();
    }

    SortedSetValue(MemberStore members) {
        this.members = members;
    }

    /**
     * Changes to the encoding of large sets at once if {@code added} members are about to be added and this is too
     * many. Returns whether it has changed.
     */
    boolean expect(int added, Limits limits) {
        boolean isTooMany = isPacked() && added > limits.zsetEntries();
        if (isTooMany) {
            index();
        }
        return isTooMany;
    }

    @Override
    public DataType<?> type() {
        return SortedSetType.ZSET;
    }

    @Override
    public String encoding() {
        return isPacked() ? "listpack" : "skiplist";
    }

    @Override
    public long size() {
        return members.size();
    }

    @Override
    public long pieces() {
        return isPacked() ? 1 : size();
    }

    /** As {@link #size}. */
    public int count() {
        return members.size();
    }

    /** Whether the set has the compact encoding; see {@link #pack}. */
    public boolean isPacked() {
        return members instanceof PackedMembers;
    }

    // ---- single members ----

    /** The member's score; NaN if it is not present. */
    public double score(byte[] member) {
        return members.score(member);
    }

    /** The member's rank, starting with 0; -1 if it is not present. */
    public int rank(byte[] member) {
        return members.rank(member);
    }

    /** The member at a rank, which must be less than the size. */
    public Scored at(int rank) {
        Scored[] found = new Scored[1];
        members.forEach(rank, false, (member, score) -> {
            found[0] = new Scored(member, score);
            return false;
        });
        return found[0];
    }

    /** A random member. All members are equally likely. The set must not be empty. */
    public Scored random(RandomGenerator random) {
        return at(random.nextInt(members.size()));
    }

    /** Sets the score of a member and returns whether the member is new. Takes ownership of the array. */
    public boolean put(byte[] member, double score, Limits limits) {
        changing(member);
        double present = members.score(member);
        if (!Double.isNaN(present)) {
            if (present != score) {
                members.update(member, score);
            }
            return false;
        }
        if (members instanceof PackedMembers packed
                && (packed.size() >= limits.zsetEntries()
                        || member.length > limits.zsetValueBytes()
                        || !packed.hasRoomFor(member))) {
            index();
        }
        members.add(member, score);
        return true;
    }

    public boolean remove(byte[] member) {
        if (isObserved() && !Double.isNaN(score(member))) {
            changing(member);
        }
        return members.remove(member);
    }

    /** Removes {@code count} members, starting at a rank. All of them must be present. */
    public void removeRange(int from, int count) {
        if (isObserved() && count > 0) {
            int[] left = {count};
            forEach(from, false, (member, score) -> {
                changing(member);
                return --left[0] > 0;
            });
        }
        members.removeRange(from, count);
    }

    // ---- ranges ----

    /** Visits members from a rank on, upwards or downwards, until the visitor returns false. */
    public void forEach(int from, boolean downwards, Visitor visitor) {
        members.forEach(from, downwards, visitor);
    }

    /** Visits members in order, until the visitor returns false. */
    public void forEach(Visitor visitor) {
        members.forEach(0, false, visitor);
    }

    /** Visits members from {@code cursor} on, in no order, and returns the next cursor; see {@link HashTable#scan}. */
    public long scan(long cursor, Visitor visitor) {
        return members.scan(cursor, visitor);
    }

    /** The number of members with a lower score than {@code score} or, with {@code orEqual}, an equal one. */
    public int countBelow(double score, boolean orEqual) {
        return members.countBefore(MemberStore.Bound.score(score, orEqual));
    }

    /** The number of members before this position in the order. The member need not be present. */
    public int countBefore(Scored position) {
        return members.countBefore(MemberStore.Bound.member(position.score(), position.member()));
    }

    /**
     * The rank at which a range of bytes begins: its lower end or, with {@code downwards}, its upper end; -1 if the
     * range is empty. Meant for sets with one score for all members. For other sets, the result equals Redis's only
     * while the set is packed.
     */
    public int firstIn(LexRange range, boolean downwards) {
        if (range.isEmpty() || members.size() == 0) {
            return -1;
        }
        if (isPacked()) {
            return firstInPacked(range, downwards);
        }
        int rank = downwards ? countUpTo(range) - 1 : countUnder(range);
        return rank >= 0 && rank < members.size() && range.contains(at(rank).member()) ? rank : -1;
    }

    /** Checks one member after the other from one end on, as Redis does. */
    private int firstInPacked(LexRange range, boolean downwards) {
        if (!range.isNotUnder(at(members.size() - 1).member()) || !range.isNotOver(at(0).member())) {
            return -1;
        }
        int[] found = {-1};
        int[] rank = {downwards ? members.size() - 1 : 0};
        members.forEach(rank[0], downwards, (member, score) -> {
            if (downwards ? range.isNotOver(member) : range.isNotUnder(member)) {
                found[0] = range.contains(member) ? rank[0] : -1;
                return false;
            }
            rank[0] += downwards ? -1 : 1;
            return true;
        });
        return found[0];
    }

    /** The number of consecutive members in the range, starting with the first one. */
    public int count(LexRange range) {
        int first = firstIn(range, false);
        if (first < 0) {
            return 0;
        }
        if (!isPacked()) {
            return Math.max(0, countUpTo(range) - first);
        }
        int[] count = {0};
        members.forEach(first, false, (member, score) -> {
            boolean in = range.isNotOver(member);
            count[0] += in ? 1 : 0;
            return in;
        });
        return count[0];
    }

    private int countUnder(LexRange range) {
        return members.countBefore(MemberStore.Bound.bytes((bytes, from, to) -> !range.isNotUnder(bytes, from, to)));
    }

    private int countUpTo(LexRange range) {
        return members.countBefore(MemberStore.Bound.bytes(range::isNotOver));
    }

    // ---- encodings ----

    private void index() {
        MemberStore indexed = new IndexedMembers();
        forEach((member, score) -> {
            indexed.add(member, score);
            return true;
        });
        members = indexed;
    }

    /** Redis's listpack of alternating members and scores; null if the set has outgrown it. */
    public @Nullable Listpack pack() {
        return members instanceof PackedMembers packed ? packed.toListpack() : null;
    }

    /**
     * The set that the listpack describes; null if a score is missing or invalid, or if the members are not in order.
     */
    public static @Nullable SortedSetValue of(Listpack pack) {
        PackedMembers packed = PackedMembers.of(pack);
        return packed == null ? null : new SortedSetValue(packed);
    }

    /** The elements, if they alone are enough to restore the value; otherwise null. */
    @Nullable Packable packable() {
        return members instanceof PackedMembers packed ? packed : null;
    }

    @Override
    public void fit(Limits limits) {
        boolean fits = members.size() <= limits.zsetEntries();
        if (isPacked()) {
            if (!fits) {
                index();
            }
        } else if (fits) {
            compact(limits);
        }
    }

    /** Changes to the compact encoding, unless a member is too long for it. */
    private void compact(Limits limits) {
        PackedMembers packed = new PackedMembers();
        boolean[] fits = {true};
        forEach((member, score) -> {
            fits[0] = member.length <= limits.zsetValueBytes() && packed.hasRoomFor(member);
            if (fits[0]) {
                packed.append(member, score);
            }
            return fits[0];
        });
        if (fits[0]) {
            members = packed;
        }
    }

    @Override
    public SortedSetValue copy() {
        return new SortedSetValue(members.copy());
    }

    @Override
    public long footprintBytes() {
        return OBJECT_BYTES + members.footprintBytes();
    }

    // ---- SORT ----

    @Override
    public boolean isOrdered() {
        return true;
    }

    @Override
    public List<byte[]> slice(int from, int to, boolean descending) {
        List<byte[]> elements = new ArrayList<>(to - from);
        if (from < to) {
            forEach(descending ? count() - 1 - from : from, descending, (member, score) -> {
                elements.add(member);
                return elements.size() < to - from;
            });
        }
        return elements;
    }
}
