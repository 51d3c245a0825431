package dev.rondo.server.encoding;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * One of Redis's glob patterns:
 *
 * <ul>
 *   <li>{@code *} matches any number of bytes.
 *   <li>{@code ?} matches one byte.
 *   <li>{@code [a-z]} and {@code [^a-z]} match one byte of a class.
 *   <li>{@code \} takes the next byte literally.
 * </ul>
 *
 * <p>As in Redis, only the empty pattern matches an empty text, and an unclosed class ends with the pattern.
 *
 * <p>Matching reads each byte of the text at most once. The parts before the first star and after the last one are
 * compared with the ends of the text. The middle is searched with the Shift-And algorithm (Baeza-Yates and Gonnet,
 * 1992), which takes one step per byte for every 64 elements. So the length of the middle has a limit. Immutable.
 */
public final class Glob {
    /** Maximum number of elements between the first and the last star, without stars. Also that of all classes. */
    static final int MAX_ELEMENTS = 1024;

    /** Maximum length of a pattern. The parsed form needs twice as much memory. */
    static final int MAX_BYTES = 1 << 20;

    /** A pattern exceeds the limits. */
    public static final class TooComplexException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        private TooComplexException(int limit, String what) {
            super("pattern is too complex: it has more than " + limit + " " + what);
        }
    }

    private static final int BYTE_VALUES = 256;
    private static final int CLASS_BYTES = 72;

    // An element below these values is a literal byte.
    private static final int ANY = BYTE_VALUES;
    private static final int FIRST_CLASS = ANY + 1;

    private final boolean ignoresCase;
    /** The pattern without its stars. Each element matches one byte. */
    private final char[] elements;

    private final List<BitSet> classes;
    private final boolean hasStar;
    private final int head; // number of elements before the first star
    private final int middle; // number of elements between the first and the last star

    /** A bit for each element of the middle that a star follows. */
    private final long[] beforeStar;
    /** For each byte value, a bit for each element of the middle that matches it. */
    private final long[] matching;

    private Glob(Parser parsed) {
        this.ignoresCase = parsed.ignoresCase;
        this.elements = Arrays.copyOf(parsed.elements, parsed.count);
        this.classes = List.copyOf(parsed.classes);
        this.hasStar = parsed.firstStar >= 0;
        this.head = hasStar ? parsed.firstStar : parsed.count;
        this.middle = parsed.beforeStar.length();
        this.beforeStar = parsed.beforeStar.toLongArray();
        this.matching = new long[BYTE_VALUES * beforeStar.length];
        for (int i = 0; i < middle; i++) {
            char element = elements[head + i];
            boolean isExact = element < ANY && !ignoresCase;
            int end = isExact ? element + 1 : BYTE_VALUES;
            for (int value = isExact ? element : 0; value < end; value++) {
                if (takes(element, (byte) value)) {
                    matching[value * beforeStar.length + i / Long.SIZE] |= 1L << i;
                }
            }
        }
    }

    /**
     * Parses a pattern.
     *
     * @throws TooComplexException if it exceeds the limits
     */
    public static Glob of(byte[] pattern) {
        return new Glob(new Parser(pattern, false));
    }

    /** As {@link #of}, for a pattern that ignores the case of ASCII letters. */
    public static Glob ignoringCase(byte[] pattern) {
        return new Glob(new Parser(pattern, true));
    }

    /** The approximate size of this object's arrays. */
    public long sizeBytes() {
        return (long) Character.BYTES * elements.length
                + (long) Long.BYTES * matching.length
                + (long) CLASS_BYTES * classes.size();
    }

    public boolean matches(byte[] text) {
        return endsMatch(text) && (middle == 0 || containsMiddle(text));
    }

    /** The maximum number of steps for which {@link #matches} searches a text; 0 if the ends of the text decide. */
    public long searchSteps(byte[] text) {
        return middle > 0 && endsMatch(text) ? (long) beforeStar.length * text.length : 0;
    }

    private int tail() {
        return elements.length - head - middle;
    }

    private boolean endsMatch(byte[] text) {
        boolean fits = hasStar ? text.length >= Math.max(1, elements.length) : text.length == elements.length;
        return fits && partMatches(0, text, 0, head) && partMatches(head + middle, text, text.length - tail(), tail());
    }

    private boolean partMatches(int firstElement, byte[] text, int from, int length) {
        for (int i = 0; i < length; i++) {
            if (!takes(elements[firstElement + i], text[from + i])) {
                return false;
            }
        }
        return true;
    }

    /** Bit i of the state says that the middle matches the text so far, up to element i. A star keeps the bit set. */
    private boolean containsMiddle(byte[] text) {
        int words = beforeStar.length;
        long[] state = new long[words];
        long lastElement = 1L << (middle - 1);
        int end = text.length - tail();
        for (int at = head; at < end; at++) {
            int row = (text[at] & 0xff) * words;
            long carry = 1;
            for (int word = 0; word < words; word++) {
                long before = state[word];
                state[word] = ((before << 1 | carry) & matching[row + word]) | (before & beforeStar[word]);
                carry = before >>> (Long.SIZE - 1);
            }
            if ((state[words - 1] & lastElement) != 0) {
                return true;
            }
        }
        return false;
    }

    private boolean takes(char element, byte b) {
        if (element < ANY) {
            return (byte) element == folded(b, ignoresCase);
        }
        return element == ANY || classes.get(element - FIRST_CLASS).get(bit(b));
    }

    /** The position of a byte in a class. Ranges compare bytes with their signs, as in Redis. */
    private static int bit(int signedByte) {
        return signedByte - Byte.MIN_VALUE;
    }

    private static int folded(int b, boolean ignoresCase) {
        return ignoresCase && b >= 'A' && b <= 'Z' ? b | 0x20 : b;
    }

    /** Reads a pattern in one pass. */
    private static final class Parser {
        final boolean ignoresCase;
        final char[] elements;
        final List<BitSet> classes = new ArrayList<>();
        final BitSet beforeStar = new BitSet();
        int count;
        int firstStar = -1;

        private final byte[] pattern;
        private int at;

        Parser(byte[] pattern, boolean ignoresCase) {
            if (pattern.length > MAX_BYTES) {
                throw new TooComplexException(MAX_BYTES, "bytes");
            }
            this.pattern = pattern;
            this.ignoresCase = ignoresCase;
            this.elements = new char[pattern.length];
            while (at < pattern.length) {
                byte next = pattern[at++];
                switch (next) {
                    case '*' -> addStar();
                    case '?' -> add(ANY);
                    case '[' -> addClass();
                    case '\\' -> addLiteral(at < pattern.length ? pattern[at++] : next);
                    default -> addLiteral(next);
                }
            }
        }

        private void add(int element) {
            elements[count++] = (char) element;
        }

        private void addLiteral(byte b) {
            add(folded(b, ignoresCase) & 0xff);
        }

        private void addStar() {
            if (firstStar < 0) {
                firstStar = count;
            } else if (count - firstStar > MAX_ELEMENTS) {
                throw new TooComplexException(MAX_ELEMENTS, "characters between its first and its last '*'");
            } else if (count > firstStar) {
                beforeStar.set(count - firstStar - 1);
            }
        }

        private void addClass() {
            if (classes.size() == MAX_ELEMENTS) {
                throw new TooComplexException(MAX_ELEMENTS, "classes in brackets");
            }
            boolean isNegated = at < pattern.length && pattern[at] == '^';
            at += isNegated ? 1 : 0;
            BitSet members = readMembers();
            if (isNegated) {
                members.flip(0, BYTE_VALUES);
            }
            add(FIRST_CLASS + classes.size());
            classes.add(members);
        }

        /** Reads up to the end of a class. As in Redis, the case of an escaped letter always counts. */
        private BitSet readMembers() {
            BitSet members = new BitSet(BYTE_VALUES);
            BitSet escaped = new BitSet(BYTE_VALUES);
            for (; at < pattern.length && pattern[at] != ']'; at++) {
                if (pattern[at] == '\\' && at + 1 < pattern.length) {
                    escaped.set(bit(pattern[++at]));
                } else if (at + 2 < pattern.length && pattern[at + 1] == '-') {
                    int least = bit(folded(Math.min(pattern[at], pattern[at + 2]), ignoresCase));
                    int most = bit(folded(Math.max(pattern[at], pattern[at + 2]), ignoresCase));
                    members.set(least, Math.max(least, most + 1));
                    at += 2;
                } else {
                    members.set(bit(folded(pattern[at], ignoresCase)));
                }
            }
            at++;
            for (int letter = 'A'; ignoresCase && letter <= 'Z'; letter++) {
                members.set(bit(letter), members.get(bit(folded(letter, true))));
            }
            members.or(escaped);
            return members;
        }
    }
}
