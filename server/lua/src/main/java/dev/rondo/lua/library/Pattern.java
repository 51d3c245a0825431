package dev.rondo.lua.library;

import dev.rondo.lua.LuaError;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.MemoryGauge;
import dev.rondo.lua.VirtualMachine;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Matches one pattern against one string. As in Lua 5.1, a zero byte ends the pattern.
 *
 * <p>If a part of the pattern can match in several ways, the matcher stores the alternatives on the heap. It tries them
 * when the rest does not match. So a pattern can't overflow the stack. All work takes steps from the machine's budget,
 * so a script can be stopped during a match.
 */
final class Pattern implements MemoryGauge.Held {
    private static final int MAX_CAPTURES = 32;
    private static final int UNFINISHED = -1;
    private static final int POSITION = -2;
    private static final int ESCAPE = '%';
    /**
     * Work is counted in small units, one for each byte that is read. The machine's budget is charged after this many
     * units.
     */
    private static final int REPORTED_UNITS = 1024;

    private static final int UNITS_PER_STEP = 16;
    private static final int UNITS_PER_ITEM = 4;

    /** What to do after the current attempt has failed. Each choice is stored with three more numbers. */
    private static final int FEWER = 0;

    private static final int MORE = 1;
    private static final int SKIP = 2;
    private static final int REOPEN = 3;
    private static final int FORGET = 4;
    private static final int WORDS = 4;
    private static final int FIRST_CHOICES = 8;

    private final VirtualMachine machine;
    private final byte[] text;
    private final byte[] pattern;
    private final int patternEnd;
    private final int[] starts = new int[MAX_CAPTURES];
    private final int[] lengths = new int[MAX_CAPTURES];
    private int captures;
    private int[] choices = new int[FIRST_CHOICES * WORDS];
    private int choiceCount;
    private int units;

    Pattern(VirtualMachine machine, byte[] text, byte[] pattern) {
        this.machine = machine;
        this.text = text;
        this.pattern = pattern;
        int end = 0;
        while (end < pattern.length && pattern[end] != 0) {
            end++;
        }
        this.patternEnd = end;
    }

    boolean isAnchored() {
        return patternEnd > 0 && pattern[0] == '^';
    }

    @Override
    public long bytes() {
        return (long) choices.length * Integer.BYTES;
    }

    private void work(int more) {
        units += more;
        if (units >= REPORTED_UNITS) {
            int done = units;
            units = 0;
            machine.spend(done / UNITS_PER_STEP);
        }
    }

    private int at(int position) {
        return position < patternEnd ? pattern[position] & 0xff : 0;
    }

    // ---- matching ----

    /** Returns the end of a match that begins at {@code from}; -1 if there is none. */
    int match(int from, int patternFrom) {
        captures = 0;
        choiceCount = 0;
        int s = from;
        int p = patternFrom;
        while (true) {
            work(UNITS_PER_ITEM);
            if (p >= patternEnd || at(p) == '$' && p + 1 == patternEnd && s == text.length) {
                return s;
            }
            int next = at(p) == '$' && p + 1 == patternEnd ? -1 : item(s, p);
            if (next >= 0) {
                s = next;
                p = nextItem;
                continue;
            }
            s = retry();
            if (s < 0) {
                return -1;
            }
            p = nextItem;
        }
    }

    private int nextItem; // next position in the pattern, set by item and retry

    /** Matches one item of the pattern. Returns the next position in the text; -1 if the item does not match. */
    private int item(int s, int p) {
        int c = at(p);
        if (c == '(') {
            boolean isPosition = at(p + 1) == ')';
            open(s, isPosition ? POSITION : UNFINISHED);
            nextItem = isPosition ? p + 2 : p + 1;
            return s;
        }
        if (c == ')') {
            close(s);
            nextItem = p + 1;
            return s;
        }
        if (c == ESCAPE) {
            int letter = at(p + 1);
            if (letter == 'b') {
                nextItem = p + 4;
                return balanced(s, p + 2);
            }
            if (letter == 'f') {
                return frontier(s, p + 2);
            }
            if (letter >= '0' && letter <= '9') {
                nextItem = p + 2;
                return reference(s, letter);
            }
        }
        return repeated(s, p);
    }

    private int repeated(int s, int p) {
        int end = classEnd(p);
        boolean matches = s < text.length && isOne(text[s] & 0xff, p, end);
        return switch (at(end)) {
            case '?' -> {
                nextItem = end + 1;
                if (matches) {
                    choose(SKIP, s, end + 1, 0);
                    yield s + 1;
                }
                yield s;
            }
            case '*', '+' -> {
                int count = matches ? count(s, p, end) : 0;
                int least = at(end) == '+' ? 1 : 0;
                if (count < least) {
                    yield -1;
                }
                nextItem = end + 1;
                if (count > least) {
                    choose(FEWER, s + count - 1, s + least, end + 1);
                }
                yield s + count;
            }
            case '-' -> {
                nextItem = end + 1;
                choose(MORE, s, p, end);
                yield s;
            }
            default -> {
                nextItem = end;
                yield matches ? s + 1 : -1;
            }
        };
    }

    private int count(int s, int p, int end) {
        int count = 1;
        while (s + count < text.length && isOne(text[s + count] & 0xff, p, end)) {
            count++;
            work(1);
        }
        return count;
    }

    // ---- choices ----

    private void choose(int kind, int first, int second, int third) {
        int at = choiceCount * WORDS;
        if (at == choices.length) {
            if (choiceCount == FIRST_CHOICES) {
                machine.hold(this);
            }
            machine.spendBytes((long) choices.length * 2 * Integer.BYTES);
            choices = Arrays.copyOf(choices, choices.length * 2);
        }
        choices[at] = kind;
        choices[at + 1] = first;
        choices[at + 2] = second;
        choices[at + 3] = third;
        choiceCount++;
    }

    /** Tries another alternative of the last choice. Returns the next position in the text; -1 if no choice is left. */
    private int retry() {
        while (choiceCount > 0) {
            choiceCount--;
            int at = choiceCount * WORDS;
            int first = choices[at + 1];
            int second = choices[at + 2];
            int third = choices[at + 3];
            switch (choices[at]) {
                case FEWER -> {
                    if (first > second) {
                        choose(FEWER, first - 1, second, third);
                    }
                    nextItem = third;
                    return first;
                }
                case MORE -> {
                    if (first < text.length && isOne(text[first] & 0xff, second, third)) {
                        choose(MORE, first + 1, second, third);
                        nextItem = third + 1;
                        return first + 1;
                    }
                }
                case SKIP -> {
                    nextItem = second;
                    return first;
                }
                case REOPEN -> lengths[first] = UNFINISHED;
                default -> captures--;
            }
        }
        return -1;
    }

    // ---- captures ----

    private void open(int s, int length) {
        if (captures >= MAX_CAPTURES) {
            throw LuaError.placed("too many captures");
        }
        starts[captures] = s;
        lengths[captures] = length;
        captures++;
        choose(FORGET, 0, 0, 0);
    }

    private void close(int s) {
        int capture = captures - 1;
        while (capture >= 0 && lengths[capture] != UNFINISHED) {
            capture--;
        }
        if (capture < 0) {
            throw LuaError.placed("invalid pattern capture");
        }
        lengths[capture] = s - starts[capture];
        choose(REOPEN, capture, 0, 0);
    }

    private int reference(int s, int digit) {
        int capture = digit - '1';
        if (capture < 0 || capture >= captures || lengths[capture] == UNFINISHED) {
            throw LuaError.placed("invalid capture index");
        }
        int length = lengths[capture];
        work(Math.max(length, 0) / 4);
        boolean matches = length >= 0
                && text.length - s >= length
                && Arrays.equals(text, starts[capture], starts[capture] + length, text, s, s + length);
        return matches ? s + length : -1;
    }

    /** Returns the number of values of a match. Without captures, the only value is the whole match. */
    int valueCount() {
        return captures == 0 ? 1 : captures;
    }

    /** Returns the value of a capture. Without captures, returns the whole match between the two positions. */
    Object value(int capture, int from, int to) {
        if (capture >= captures) {
            if (capture != 0) {
                throw LuaError.placed("invalid capture index");
            }
            return piece(from, to - from);
        }
        if (lengths[capture] == UNFINISHED) {
            throw LuaError.placed("unfinished capture");
        }
        return lengths[capture] == POSITION
                ? (Object) (starts[capture] + 1.0)
                : piece(starts[capture], lengths[capture]);
    }

    /** Returns the text between two positions. */
    LuaString whole(int from, int to) {
        return piece(from, to - from);
    }

    private LuaString piece(int from, int length) {
        return LuaString.of(Arrays.copyOfRange(text, from, from + length));
    }

    /**
     * Returns the captures after {@code free} empty places. Without captures and empty places, returns the whole match.
     */
    @Nullable Object[] values(int free, int from, int to) {
        int count = free > 0 ? captures : valueCount();
        @Nullable Object[] values = new Object[free + count];
        for (int i = 0; i < count; i++) {
            values[free + i] = value(i, from, to);
        }
        return values;
    }

    // ---- special items ----

    private int balanced(int s, int p) {
        if (at(p) == 0 || at(p + 1) == 0) {
            throw LuaError.placed("unbalanced pattern");
        }
        if (s >= text.length || (text[s] & 0xff) != at(p)) {
            return -1;
        }
        int depth = 1;
        for (int i = s + 1; i < text.length; i++) {
            work(1);
            int c = text[i] & 0xff;
            if (c == at(p + 1)) {
                depth--;
                if (depth == 0) {
                    return i + 1;
                }
            } else if (c == at(p)) {
                depth++;
            }
        }
        return -1;
    }

    private int frontier(int s, int p) {
        if (at(p) != '[') {
            throw LuaError.placed("missing '[' after '%f' in pattern");
        }
        int end = classEnd(p);
        int before = s == 0 ? 0 : text[s - 1] & 0xff;
        int after = s < text.length ? text[s] & 0xff : 0;
        nextItem = end;
        return !isInSet(before, p, end - 1) && isInSet(after, p, end - 1) ? s : -1;
    }

    // ---- classes ----

    /** Returns the position after the class that begins at {@code p}. */
    private int classEnd(int p) {
        int end = p + 1;
        if (at(p) == ESCAPE) {
            if (end >= patternEnd) {
                throw LuaError.placed("malformed pattern (ends with '%')");
            }
            return end + 1;
        }
        if (at(p) != '[') {
            return end;
        }
        if (at(end) == '^') {
            end++;
        }
        do { // a bracket at the beginning belongs to the set
            if (end >= patternEnd) {
                throw LuaError.placed("malformed pattern (missing ']')");
            }
            end += at(end) == ESCAPE && end + 1 < patternEnd ? 2 : 1;
        } while (at(end) != ']');
        work(end - p);
        return end + 1;
    }

    private boolean isOne(int c, int p, int end) {
        return switch (at(p)) {
            case '.' -> true;
            case ESCAPE -> isInClass(c, at(p + 1));
            case '[' -> isInSet(c, p, end - 1);
            default -> at(p) == c;
        };
    }

    /** Whether a byte is in the set between the brackets at {@code p} and {@code last}. */
    private boolean isInSet(int c, int p, int last) {
        boolean isIn = at(p + 1) != '^';
        int at = isIn ? p + 1 : p + 2;
        work((last - p) / 4);
        while (at < last) {
            if (at(at) == ESCAPE) {
                at++;
                if (isInClass(c, at(at))) {
                    return isIn;
                }
                at++;
            } else if (at(at + 1) == '-' && at + 2 < last) {
                if (at(at) <= c && c <= at(at + 2)) {
                    return isIn;
                }
                at += 3;
            } else {
                if (at(at) == c) {
                    return isIn;
                }
                at++;
            }
        }
        return !isIn;
    }

    /**
     * Whether a byte is in the ASCII class of a letter. An upper-case letter stands for all bytes outside the class.
     */
    private static boolean isInClass(int c, int letter) {
        boolean isLetter = (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
        boolean isDigit = c >= '0' && c <= '9';
        boolean isIn;
        switch (letter | 0x20) {
            case 'a' -> isIn = isLetter;
            case 'c' -> isIn = c < ' ' || c == 0x7f;
            case 'd' -> isIn = isDigit;
            case 'l' -> isIn = c >= 'a' && c <= 'z';
            case 'p' -> isIn = c > ' ' && c < 0x7f && !isLetter && !isDigit;
            case 's' -> isIn = c == ' ' || c >= '\t' && c <= '\r';
            case 'u' -> isIn = c >= 'A' && c <= 'Z';
            case 'w' -> isIn = isLetter || isDigit;
            case 'x' -> isIn = isDigit || (c | 0x20) >= 'a' && (c | 0x20) <= 'f';
            case 'z' -> isIn = c == 0;
            default -> {
                return letter == c;
            }
        }
        boolean isNamed = letter >= 'a' && letter <= 'z' || letter >= 'A' && letter <= 'Z';
        if (!isNamed) {
            return letter == c;
        }
        return isIn == (letter >= 'a');
    }
}
