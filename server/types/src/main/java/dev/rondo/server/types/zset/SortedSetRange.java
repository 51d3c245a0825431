package dev.rondo.server.types.zset;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.resp.Ascii;

/** A range of a sorted set by rank, by score or in lexicographic order. Immutable. */
sealed interface SortedSetRange {
    /** The count in LIMIT that selects all members. */
    long ALL = -1;

    /** The number of members in the range. */
    int count(SortedSetValue set);

    /** The rank of the first member in the range. Undefined if the range is empty. */
    int first(SortedSetValue set);

    /**
     * Visits members of the range, upwards from the first one or downwards from the last one.
     *
     * @param offset the number of members to skip; all if negative
     * @param count maximum number of members to visit; all if negative
     */
    void forEach(SortedSetValue set, boolean downwards, long offset, long count, SortedSetValue.Visitor visitor);

    /**
     * Visits up to {@code count} members, starting at the rank {@code from}. Visits all if {@code count} is negative.
     */
    private static void forEach(
            SortedSetValue set, int from, boolean downwards, long count, SortedSetValue.Visitor visitor) {
        if (count == 0 || from < 0 || from >= set.size()) {
            return;
        }
        long[] left = {count};
        set.forEach(from, downwards, (member, score) -> visitor.visit(member, score) && --left[0] != 0);
    }

    /**
     * A range by rank. Negative ranks count from the end.
     *
     * @param start the first rank, counted in the direction of the visit
     * @param stop the last rank, counted in the direction of the visit
     */
    record ByRank(long start, long stop) implements SortedSetRange {
        private long from(SortedSetValue set) {
            return Math.clamp(start < 0 ? start + set.size() : start, 0, set.size());
        }

        @Override
        public int count(SortedSetValue set) {
            long behind = Math.min(set.size(), 1 + (stop < 0 ? stop + set.size() : Math.min(stop, set.size())));
            return (int) Math.max(0, Math.max(0, behind) - from(set));
        }

        @Override
        public int first(SortedSetValue set) {
            return (int) from(set);
        }

        @Override
        public void forEach(SortedSetValue set, boolean down, long offset, long count, SortedSetValue.Visitor visitor) {
            int first = down ? set.count() - 1 - first(set) : first(set);
            SortedSetRange.forEach(set, first, down, count(set), visitor);
        }
    }

    /** A range by score. */
    record ByScore(double min, boolean minExclusive, double max, boolean maxExclusive) implements SortedSetRange {
        static ByScore parse(byte[] min, byte[] max) {
            boolean minExclusive = isExclusive(min);
            boolean maxExclusive = isExclusive(max);
            double least = ScoreText.parseEnd(min, minExclusive ? 1 : 0);
            double most = ScoreText.parseEnd(max, maxExclusive ? 1 : 0);
            if (Double.isNaN(least) || Double.isNaN(most)) {
                throw new CommandException("ERR min or max is not a float");
            }
            return new ByScore(least, minExclusive, most, maxExclusive);
        }

        private static boolean isExclusive(byte[] end) {
            return end.length > 0 && end[0] == '(';
        }

        @Override
        public int count(SortedSetValue set) {
            return Math.max(0, set.countBelow(max, !maxExclusive) - first(set));
        }

        @Override
        public int first(SortedSetValue set) {
            return set.countBelow(min, minExclusive);
        }

        @Override
        public void forEach(
                SortedSetValue set, boolean downwards, long offset, long count, SortedSetValue.Visitor visitor) {
            int first = first(set);
            int size = count(set);
            if (offset < 0 || offset >= size) {
                return;
            }
            int start = downwards ? first + size - 1 - (int) offset : first + (int) offset;
            long rest = size - offset;
            SortedSetRange.forEach(set, start, downwards, count < 0 ? rest : Math.min(count, rest), visitor);
        }
    }

    /**
     * A lexicographic range for sets in which all members have the same score. In other sets, it checks one member
     * after the other, as Redis does.
     */
    record ByLex(LexRange range) implements SortedSetRange {
        static ByLex parse(byte[] min, byte[] max) {
            return new ByLex(new LexRange(end(min), end(max)));
        }

        private static LexRange.End end(byte[] text) {
            String word = Ascii.cString(text);
            if (word.equals("-")) {
                return LexRange.End.LEAST;
            }
            if (word.equals("+")) {
                return LexRange.End.GREATEST;
            }
            LexRange.End.Kind kind = word.startsWith("(")
                    ? LexRange.End.Kind.EXCLUDED
                    : word.startsWith("[") ? LexRange.End.Kind.INCLUDED : null;
            if (kind == null) {
                throw new CommandException("ERR min or max not valid string range item");
            }
            return new LexRange.End(kind, java.util.Arrays.copyOfRange(text, 1, text.length));
        }

        @Override
        public int count(SortedSetValue set) {
            return set.count(range);
        }

        @Override
        public int first(SortedSetValue set) {
            return set.firstIn(range, false);
        }

        @Override
        public void forEach(
                SortedSetValue set, boolean downwards, long offset, long count, SortedSetValue.Visitor visitor) {
            int first = set.firstIn(range, downwards);
            if (first < 0 || offset < 0 || offset >= set.size()) {
                return;
            }
            int start = downwards ? first - (int) offset : first + (int) offset;
            SortedSetRange.forEach(set, start, downwards, count, (member, score) -> {
                boolean inside = downwards ? range.isNotUnder(member) : range.isNotOver(member);
                return inside && visitor.visit(member, score);
            });
        }
    }
}
