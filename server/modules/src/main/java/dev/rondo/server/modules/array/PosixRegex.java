package dev.rondo.server.modules.array;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.modules.regex.BoundedRegex;
import dev.rondo.server.resp.Ascii;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates the regular expressions of ARGREP to the syntax of RE2. They are POSIX's extended expressions on bytes,
 * with some escapes of Perl. The errors have the words of Redis.
 */
final class PosixRegex {
    private static final int MAX_REPETITIONS = 255;
    private static final int MAX_BYTE = 0xff;

    /** Bytes above ASCII become private-use characters, which have no upper or lower case. */
    private static final int HIGH_BYTES = 0xe000;

    private static final Set<String> CLASSES = Set.of(
            "alnum", "alpha", "blank", "cntrl", "digit", "graph", "lower", "print", "punct", "space", "upper",
            "xdigit");
    private static final Pattern BOUNDS = Pattern.compile("(\\d*+)(,?)(\\d*+)");
    private static final Pattern CLASS_NAME = Pattern.compile("\\[:([^:]*+):]");
    private static final Pattern FLAGS = Pattern.compile("\\?([inrU]*+)-?([inrU]*+)([:)])");
    private static final Pattern COMMENT = Pattern.compile("\\?#[^)]*+\\)");
    private static final Pattern QUOTED = Pattern.compile("(.*?)(?:\\\\E|\\z)", Pattern.DOTALL);
    private static final Pattern HEX = Pattern.compile("\\{(\\p{XDigit}{0,7})}|(?!\\{)(\\p{XDigit}{0,2})");

    private final String pattern;
    private final Matcher token;
    private final StringBuilder out = new StringBuilder("(?s)");
    private final Deque<Integer> groupStarts = new ArrayDeque<>();
    private int operandStart = out.length(); // of what a repetition would repeat
    private int at;
    private int groups;
    private int highestReference = -1;

    private PosixRegex(String pattern) {
        this.pattern = pattern;
        this.token = BOUNDS.matcher(pattern);
    }

    /** Compiles an expression for texts from {@link #textOf}, or rejects the command. */
    static BoundedRegex compile(byte[] pattern, boolean ignoresCase) {
        if (pattern.length == 0) {
            throw new CommandException("ERR regular expression is empty");
        }
        try {
            return BoundedRegex.compile(new PosixRegex(Ascii.string(pattern)).translate(), ignoresCase);
        } catch (IllegalArgumentException e) {
            throw new CommandException("ERR invalid regular expression: " + e.getMessage());
        }
    }

    static CharSequence textOf(byte[] bytes) {
        return new Text(bytes);
    }

    private record Text(byte[] bytes) implements CharSequence {
        @Override
        public int length() {
            return bytes.length;
        }

        @Override
        public char charAt(int index) {
            return characterOf(bytes[index] & MAX_BYTE);
        }

        @Override
        public CharSequence subSequence(int from, int to) {
            return new Text(Arrays.copyOfRange(bytes, from, to));
        }

        @Override
        public String toString() {
            return new String(chars().toArray(), 0, length());
        }
    }

    private static char characterOf(int value) {
        return (char) (value <= Byte.MAX_VALUE ? value : HIGH_BYTES + value);
    }

    private static String literal(int value) {
        return "\\x{" + Integer.toHexString(characterOf(Math.min(value, MAX_BYTE + 1))) + "}";
    }

    private String translate() {
        while (at < pattern.length()) {
            char next = pattern.charAt(at++);
            switch (next) {
                case '(' -> openGroup();
                case ')' -> closeGroup();
                case '|' -> operator("|");
                case '*', '+', '?' -> repeat(String.valueOf(next));
                case '{' -> repeat(bounds());
                case '.', '^', '$' -> operand(String.valueOf(next));
                case '[' -> operand(brackets());
                case '\\' -> escape();
                default -> operand(literal(next));
            }
        }
        require(groupStarts.isEmpty(), "Missing ')'");
        require(highestReference <= groups, "Invalid back reference");
        if (highestReference >= 0) {
            throw new CommandException("ERR regular expression backreferences are not supported");
        }
        return out.toString();
    }

    private void operand(String text) {
        operandStart = out.length();
        out.append(text);
    }

    private void operator(String text) {
        operandStart = out.append(text).length();
    }

    private void openGroup() {
        if (!sees("?")) {
            groups++;
            groupStarts.push(out.length());
            operator("(?:");
        } else if (take(FLAGS)) {
            if (token.group(3).equals(":")) {
                groupStarts.push(out.length());
                operator("(?:");
            }
            // With n, a newline ends a line. The flags r and U only choose among several matches.
            operator((token.group(1).contains("i") ? "(?i)" : "")
                    + (token.group(1).contains("n") ? "(?m-s)" : ""));
            operator((token.group(2).contains("i") ? "(?-i)" : "")
                    + (token.group(2).contains("n") ? "(?s-m)" : ""));
        } else {
            require(take(COMMENT), "Invalid regexp");
            operator("");
        }
    }

    private void closeGroup() {
        if (groupStarts.isEmpty()) {
            operand(literal(')'));
        } else {
            out.append(')');
            operandStart = groupStarts.pop();
        }
    }

    /** Puts the operand into a group, because it may be empty or a repetition itself. */
    private void repeat(String quantifier) {
        require(!sees("*") && !sees("+"), "Invalid use of repetition operators");
        skip("?"); // a lazy repetition matches the same texts
        out.insert(operandStart, "(?:").append(')').append(quantifier);
    }

    private String bounds() {
        take(BOUNDS);
        int min = repetitions(token.group(1));
        boolean hasMax = !token.group(3).isEmpty();
        int max = hasMax ? repetitions(token.group(3)) : min;
        require(min <= max, "Invalid contents of {}");
        require(max <= MAX_REPETITIONS, "Maximum repetition in {} larger than " + MAX_REPETITIONS);
        require(at < pattern.length(), "Missing '}'");
        require(!token.group().isEmpty() && skip("}"), "Invalid contents of {}");
        return "{" + min + token.group(2) + (hasMax ? max + "}" : "}");
    }

    private static int repetitions(String digits) {
        return new BigInteger("0" + digits)
                .min(BigInteger.valueOf(Integer.MAX_VALUE))
                .intValue();
    }

    /** In brackets, a backslash is an ordinary character. */
    private String brackets() {
        StringBuilder set = new StringBuilder(skip("^") ? "[^" : "[");
        for (int first = at; at == first || !skip("]"); ) {
            require(at < pattern.length(), "Missing ']'");
            char low = pattern.charAt(at);
            if (at + 2 < pattern.length() && pattern.charAt(at + 1) == '-' && pattern.charAt(at + 2) != ']') {
                char high = pattern.charAt(at + 2);
                require(low <= high, "Invalid character range");
                set.append(range(low, high));
                at += 3;
            } else if (sees("[:")) {
                require(take(CLASS_NAME) && CLASSES.contains(token.group(1)), "Unknown character class name");
                set.append(token.group());
            } else {
                require(!sees("[.") && !sees("[="), "Unknown collating element");
                require(
                        low != '-' || at == first || sees("-]") || at + 1 == pattern.length(),
                        "Invalid character range");
                set.append(literal(low));
                at++;
            }
        }
        return set.append(']').toString();
    }

    /** Leaves out the characters between the two kinds of bytes, because some are other cases of ASCII letters. */
    private static String range(int low, int high) {
        return low <= Byte.MAX_VALUE && high > Byte.MAX_VALUE
                ? range(low, Byte.MAX_VALUE) + range(Byte.MAX_VALUE + 1, high)
                : literal(low) + "-" + literal(high);
    }

    private void escape() {
        require(at < pattern.length(), "Trailing backslash");
        char next = pattern.charAt(at++);
        switch (next) {
            case 'a', 'f', 'n', 'r', 't', 'd', 'D', 'w', 'W', 'B' -> operand("\\" + next);
            case 'e' -> operand(literal(0x1b));
            case 's' -> operand("[[:space:]]");
            case 'S' -> operand("[^[:space:]]");
            case 'b' -> operand("(?:\\b|\\A|\\z)");
            case '<', '>' -> operand("\\b"); // RE2 can't tell the two ends of a word apart
            case 'x' -> {
                require(take(HEX), "Missing '}'");
                operand(literal(
                        Integer.parseInt("0" + Objects.requireNonNullElse(token.group(1), token.group(2)), 16)));
            }
            case 'Q' -> {
                take(QUOTED);
                token.group(1).chars().forEach(each -> operand(literal(each)));
                operator("");
            }
            case '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' ->
                highestReference = Math.max(highestReference, next - '0');
            default -> operand(literal(next));
        }
    }

    private boolean sees(String text) {
        return pattern.startsWith(text, at);
    }

    private boolean skip(String text) {
        boolean isThere = sees(text);
        at += isThere ? text.length() : 0;
        return isThere;
    }

    /** Reads the next characters into {@link #token}, if they have this form. */
    private boolean take(Pattern form) {
        boolean isThere = token.usePattern(form).region(at, pattern.length()).lookingAt();
        at = isThere ? token.end() : at;
        return isThere;
    }

    private static void require(boolean isValid, String error) {
        if (!isValid) {
            throw new IllegalArgumentException(error);
        }
    }
}
