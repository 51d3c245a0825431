package dev.rondo.server.types.zset;

import dev.rondo.server.encoding.HashTable;
import java.util.Arrays;

/** An encoding of a sorted set: unique members in the order of their scores, and then of their bytes. */
sealed interface MemberStore permits PackedMembers, IndexedMembers {
    /** Splits members with equal scores at a position. */
    @FunctionalInterface
    interface Ties {
        /** Whether the member {@code bytes[from..to)} is before the position. */
        boolean isBefore(byte[] bytes, int from, int to);
    }

    /**
     * A position in the order. Lower scores are before it, higher scores after it. For equal scores, {@code ties}
     * decides, so bytes are only read in this case. NaN counts as equal to all scores.
     */
    record Bound(double score, Ties ties) {
        /** The position of this member. */
        static Bound member(double score, byte[] member) {
            return new Bound(
                    score, (bytes, from, to) -> Arrays.compareUnsigned(bytes, from, to, member, 0, member.length) < 0);
        }

        /** The position after all lower scores and, with {@code orEqual}, after equal scores. */
        static Bound score(double score, boolean orEqual) {
            return new Bound(score, (bytes, from, to) -> orEqual);
        }

        /** A position among members that all have the same score, whatever it is. */
        static Bound bytes(Ties ties) {
            return new Bound(Double.NaN, ties);
        }

        boolean isBefore(double other, byte[] bytes, int from, int to) {
            return other < score || !(other > score) && ties.isBefore(bytes, from, to);
        }
    }

    int size();

    /** The member's score; NaN if it is not present. */
    double score(byte[] member);

    /** The member's rank, starting with 0; -1 if it is not present. */
    int rank(byte[] member);

    /** Adds a member that is not present. Takes ownership of the array. */
    void add(byte[] member, double score);

    /** Changes the score of a member that is present. */
    void update(byte[] member, double score);

    boolean remove(byte[] member);

    /** Removes {@code count} members, starting at a rank. All of them must be present. */
    void removeRange(int from, int count);

    /** The number of members before the bound. */
    int countBefore(Bound bound);

    /** Visits members from a rank on, upwards or downwards, until the visitor returns false. */
    void forEach(int from, boolean downwards, SortedSetValue.Visitor visitor);

    /** See {@link HashTable#scan}. */
    long scan(long cursor, SortedSetValue.Visitor visitor);

    MemberStore copy();

    long footprintBytes();
}
