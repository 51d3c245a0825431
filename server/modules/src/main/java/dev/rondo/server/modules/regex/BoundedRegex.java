package dev.rondo.server.modules.regex;

import com.google.re2j.PatternSyntaxException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A client's regular expression, in the syntax of RE2. A search takes at most {@link #size} steps for each character.
 * RE2/J guarantees that, but has no limit for the size: it would try to expand {@code ((a{999}){999}){999}}.
 */
public final class BoundedRegex {
    /** The limit for one command. A short request can multiply the work for each byte by a million. */
    public static final long MAX_STEPS = 1L << 29;

    private static final int MAX_LENGTH = 32 * 1024;
    private static final int MAX_SIZE = 5000;
    private static final int MAX_DEPTH = 100;
    private static final int MAX_LARGE_CLASSES = 100;
    private static final long STEPS_TO_COMPILE_SYMBOL = 256;
    private static final long STEPS_TO_COMPILE_LARGE_CLASS = 1 << 17;

    /** RE2/J copies and sorts the hundreds of ranges in such a class. */
    private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP]");

    /** If case is ignored, RE2/J visits each character of a range. Those of ARGREP are short, and don't match. */
    private static final Pattern WIDE_RANGE =
            Pattern.compile("[^\\x{e000}-\\x{e0ff}]-[^\\x00-\\xff]|-[^\\x00-\\x{e0ff}]");

    private static final String NAMED = "\\\\[pP](?:\\{[^}]*+}?|.)|\\\\[dDsSwW]";
    private static final String ESCAPE = "\\\\(?:x\\{[^}]*+}?|x..|[0-7]{1,3}|.)";
    private static final String MEMBER = "(?:" + ESCAPE + "|[^]])";
    private static final String RANGE_END = "(?:-" + MEMBER + ")?";
    private static final String SET =
            "\\[\\^?(?:]" + RANGE_END + ")?(?:\\[:\\^?[a-z]++:]|" + NAMED + "|" + MEMBER + RANGE_END + ")*+]?";
    private static final Pattern TOKEN = Pattern.compile(
            String.join(
                    "|",
                    "\\\\Q(?<quoted>.*?)(?:\\\\E|\\z)",
                    "(?<flags>\\(\\?[a-zA-Z-]*+\\))",
                    "\\{(?<min>\\d{1,4})(?:,(?<max>\\d{1,4})?)?}",
                    NAMED,
                    ESCAPE,
                    SET,
                    "."),
            Pattern.DOTALL);

    private static final Pattern CASE_FLAG = Pattern.compile("\\(\\?[msU]*+i");
    private static final Pattern ESCAPED = Pattern.compile("\\\\(?:x\\{0*+(\\p{XDigit}{1,6})}|(.))", Pattern.DOTALL);

    /** RE2/J 1.8 never ends its search for the other cases of these old Cyrillic letters. */
    private static final Pattern UNFOLDABLE =
            Pattern.compile("[\\x{1c80}-\\x{1c88}]|[\\x00-\\x{1c7f}]-[^\\x00-\\x{1c88}]");

    private final com.google.re2j.Pattern compiled;
    private final int size;

    private BoundedRegex(String pattern, boolean ignoresCase, LongConsumer steps) {
        boolean mayIgnoreCase = ignoresCase || CASE_FLAG.matcher(pattern).find();
        size = sizeOf(pattern, mayIgnoreCase);
        long largeClasses = UNICODE_CLASS.matcher(pattern).results().count()
                + (mayIgnoreCase
                        ? WIDE_RANGE.matcher(unescaped(pattern)).results().count()
                        : 0);
        requireSimple(largeClasses <= MAX_LARGE_CLASSES);
        steps.accept(STEPS_TO_COMPILE_SYMBOL * (pattern.length() + size) + STEPS_TO_COMPILE_LARGE_CLASS * largeClasses);
        compiled = com.google.re2j.Pattern.compile(pattern, ignoresCase ? com.google.re2j.Pattern.CASE_INSENSITIVE : 0);
    }

    /**
     * Compiles a pattern.
     *
     * @throws IllegalArgumentException if it is invalid or too complex
     */
    public static BoundedRegex compile(String pattern, boolean ignoresCase) {
        return compile(pattern, ignoresCase, steps -> {});
    }

    /** The same for a command with any number of patterns. First tells {@code steps} what the compilation costs. */
    public static BoundedRegex compile(String pattern, boolean ignoresCase, LongConsumer steps) {
        try {
            return new BoundedRegex(pattern, ignoresCase, steps);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(e.getDescription(), e);
        }
    }

    /** The number of symbols after all counted repetitions are written out. */
    public int size() {
        return size;
    }

    /** Whether any part of the text matches. */
    public boolean isFoundIn(CharSequence text) {
        return compiled.matcher(text).find();
    }

    private static int sizeOf(String pattern, boolean mayIgnoreCase) {
        requireSimple(pattern.length() <= MAX_LENGTH);
        Deque<Integer> groupStarts = new ArrayDeque<>();
        int size = 1;
        int operandStart = size;
        for (Matcher token = TOKEN.matcher(pattern); token.find(); size++) {
            String text = token.group();
            if (mayIgnoreCase && UNFOLDABLE.matcher(unescaped(text)).find()) {
                throw new IllegalArgumentException("the case of U+1C80 to U+1C88 can't be ignored");
            }
            if (token.group("min") != null) {
                int times = Integer.parseInt(Objects.requireNonNullElse(token.group("max"), token.group("min")));
                size += (size - operandStart) * Math.max(0, times - 1);
            } else if (token.group("quoted") != null) {
                size += token.group("quoted").length();
            } else if (text.equals("(")) {
                groupStarts.push(size);
            } else if (text.equals(")") && !groupStarts.isEmpty()) {
                operandStart = groupStarts.pop();
            } else if (token.group("flags") == null && !"*+?".contains(text)) {
                operandStart = size;
            }
            requireSimple(size < MAX_SIZE && groupStarts.size() <= MAX_DEPTH);
        }
        return size;
    }

    private static String unescaped(String text) {
        return ESCAPED.matcher(text)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        escape.group(1) == null
                                ? escape.group(2)
                                : Character.toString(
                                        Math.min(Integer.parseInt(escape.group(1), 16), Character.MAX_CODE_POINT))));
    }

    private static void requireSimple(boolean isSimple) {
        if (!isSimple) {
            throw new IllegalArgumentException("the expression is too complex");
        }
    }
}
