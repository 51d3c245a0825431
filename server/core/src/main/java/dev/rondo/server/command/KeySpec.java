package dev.rondo.server.command;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The positions of a command's keys among its arguments. There are these kinds:
 *
 * <ul>
 *   <li>A range: the keys are every {@code step}th argument from {@code first} to {@code last}. A negative {@code last}
 *       counts from the end.
 *   <li>A count: {@code countAt} is the index of the argument with the number of keys. The keys start at {@code first}.
 *   <li>A keyword: the key follows the first {@code keyword} at the index {@code first} or later. If {@code last} is
 *       negative, the keys are the first half of all arguments after the keyword.
 *   <li>A keyword with a negative {@code first}: the search starts at this index, counted from the end, and goes
 *       backwards. The keys are all arguments after the keyword.
 *   <li>Unknown positions: the spec has only flags. {@link CommandSpec#keyFinder} finds the keys, or nobody can know
 *       them in advance.
 * </ul>
 *
 * @param flags how the command uses the keys, in the terms of COMMAND INFO ("RW", "access", "update", ...)
 * @see <a href="https://redis.io/docs/latest/develop/reference/key-specs/">key specifications</a>
 */
public record KeySpec(
        int first,
        int last,
        int step,
        int countAt,
        @Nullable String keyword,
        List<String> flags) {
    public static final int NO_COUNT = 0;
    private static final String ANYWHERE = "";
    private static final int[] NO_POSITIONS = {};

    /** A range of arguments. */
    static KeySpec range(int first, int last, int step, String... flags) {
        return new KeySpec(first, last, step, NO_COUNT, null, List.of(flags));
    }

    /** Keys that follow their number, which is the argument {@code countAt}. */
    static KeySpec counted(int countAt, int step, String... flags) {
        return new KeySpec(countAt + 1, 0, step, countAt, null, List.of(flags));
    }

    /** One key after a keyword at the index {@code from} or later. */
    static KeySpec behind(String keyword, int from, String... flags) {
        return new KeySpec(from, 0, 1, NO_COUNT, keyword, List.of(flags));
    }

    /**
     * All arguments after a keyword. The search for the keyword starts at the argument {@code from}, counted from the
     * end, and goes backwards.
     */
    static KeySpec rangeBehind(String keyword, int from, String... flags) {
        return new KeySpec(from, -1, 1, NO_COUNT, keyword, List.of(flags));
    }

    /** The first half of the arguments after a keyword at the index {@code from} or later. */
    static KeySpec halfBehind(String keyword, int from, String... flags) {
        return new KeySpec(from, -1, 1, NO_COUNT, keyword, List.of(flags));
    }

    /** Keys at positions that no rule describes. */
    static KeySpec unknown(String... flags) {
        return new KeySpec(0, 0, 0, NO_COUNT, ANYWHERE, List.of(flags));
    }

    public boolean isUnknown() {
        return ANYWHERE.equals(keyword);
    }

    /** Whether the command may have keys that this spec does not find. */
    public boolean isIncomplete() {
        return isUnknown() || flags.contains("incomplete");
    }

    /** Whether the keys are a range of arguments, without a count or a keyword. */
    public boolean isRange() {
        return countAt == NO_COUNT && keyword == null;
    }

    /** The divisor for the number of arguments after the keyword; 0 if there is none. */
    public int limit() {
        return keyword != null && last < 0 && first > 0 ? 2 : 0;
    }

    /** Whether the arguments are keys only for routing, like the shard channels of pub/sub. */
    public boolean isNotKey() {
        return flags.contains("not_key");
    }

    /** The index of the last argument that may be a key; -1 if the arguments are malformed. */
    int to(byte[][] arguments) {
        if (countAt == NO_COUNT) {
            return last >= 0 ? Math.min(last, arguments.length - 1) : arguments.length + last;
        }
        Long count = countAt < arguments.length ? Arguments.longOrNull(arguments[countAt]) : null;
        int most = (arguments.length - first + step - 1) / step;
        return count == null || count < 0 || count > most ? -1 : first + ((int) (long) count - 1) * step;
    }

    /** The arguments at these positions; null for null. */
    public static byte @Nullable [][] at(int @Nullable [] positions, byte[][] arguments) {
        if (positions == null) {
            return null;
        }
        byte[][] keys = new byte[positions.length][];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = arguments[positions[i]];
        }
        return keys;
    }

    /** The indexes of the keys in ascending order; null if the given number of keys is invalid. */
    public int @Nullable [] positions(byte[][] arguments) {
        if (isUnknown()) {
            return NO_POSITIONS;
        }
        if (keyword != null) {
            return first < 0 ? keysBehind(keyword, arguments) : keyBehind(keyword, arguments);
        }
        int to = to(arguments);
        return to < 0 ? null : series(first, Math.max(0, (to - first) / step + 1));
    }

    private int[] series(int from, int count) {
        int[] positions = new int[count];
        for (int i = 0; i < count; i++) {
            positions[i] = from + i * step;
        }
        return positions;
    }

    private int[] keyBehind(String word, byte[][] arguments) {
        for (int i = first; i + 1 < arguments.length; i++) {
            if (Arguments.is(arguments[i], word.toLowerCase(Locale.ROOT))) {
                return series(i + 1, limit() == 0 ? 1 : (arguments.length - i - 1) / limit());
            }
        }
        return NO_POSITIONS;
    }

    private int[] keysBehind(String word, byte[][] arguments) {
        for (int i = arguments.length + first; i > 0; i--) {
            if (Arguments.is(arguments[i], word.toLowerCase(Locale.ROOT))) {
                return series(i + 1, arguments.length - i - 1);
            }
        }
        return NO_POSITIONS;
    }
}
