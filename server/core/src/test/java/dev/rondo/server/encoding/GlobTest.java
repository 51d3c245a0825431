package dev.rondo.server.encoding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.ProcessorTimeout;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Glob patterns: examples whose answers are redis-server's, and a plain recursive matcher as the oracle. */
class GlobTest {
    @ParameterizedTest
    @CsvSource({
        "*, a, true",
        "*, '', false",
        "'', '', true",
        "'', a, false",
        "h?llo, hello, true",
        "h?llo, hllo, false",
        "h*llo, heeeello, true",
        "h*llo, hell, false",
        "h[ae]llo, hallo, true",
        "h[ae]llo, hillo, false",
        "h[^e]llo, hallo, true",
        "h[^e]llo, hello, false",
        "h[a-b]llo, hbllo, true",
        "h[b-a]llo, hallo, true",
        "h[a-b]llo, hcllo, false",
        "[, a, false",
        "[^, a, true",
        "[a, a, true",
        "[a-, -, true",
        "[], a, false",
        "\\*, *, true",
        "\\*, a, false",
        "\\, \\, true",
        "[\\]], ], true",
        "a**b, axxb, true",
        "a*b*c, abcbc, true",
        "*a, ba, true",
        "*ab, aab, true"
    })
    void examples(String pattern, String text, boolean matches) {
        assertEquals(matches, Glob.of(Ascii.bytes(pattern)).matches(Ascii.bytes(text)));
    }

    @Test
    void caseIsIgnoredOnRequest() {
        assertEquals(false, Glob.of(Ascii.bytes("MAX*")).matches(Ascii.bytes("maxclients")));
        assertEquals(true, Glob.ignoringCase(Ascii.bytes("MAX[A-C]*")).matches(Ascii.bytes("maxclients")));
    }

    @Property(tries = 20_000)
    void agreesWithAPlainRecursiveMatcher(
            @ForAll @StringLength(max = 8) @Chars({'a', 'b', '*', '*', '?', '[', ']', '^', '-', '\\'}) String pattern,
            @ForAll @StringLength(min = 1, max = 6) @Chars({'a', 'b', '-', ']', '^'}) String text) {
        assertEquals(
                matches(pattern, 0, text, 0),
                Glob.of(Ascii.bytes(pattern)).matches(Ascii.bytes(text)),
                () -> "'" + pattern + "' on '" + text + "'");
    }

    private static boolean matches(String pattern, int p, String text, int t) {
        if (p == pattern.length()) {
            return t == text.length();
        }
        if (pattern.charAt(p) == '*') {
            return matches(pattern, p + 1, text, t) || t < text.length() && matches(pattern, p, text, t + 1);
        }
        if (t == text.length()) {
            return false;
        }
        char c = text.charAt(t);
        return switch (pattern.charAt(p)) {
            case '?' -> matches(pattern, p + 1, text, t + 1);
            case '\\' -> {
                int literal = Math.min(p + 1, pattern.length() - 1);
                yield pattern.charAt(literal) == c && matches(pattern, literal + 1, text, t + 1);
            }
            case '[' -> {
                int at = p + 1;
                boolean negated = at < pattern.length() && pattern.charAt(at) == '^';
                at += negated ? 1 : 0;
                boolean found = false;
                while (at < pattern.length() && pattern.charAt(at) != ']') {
                    if (pattern.charAt(at) == '\\' && at + 1 < pattern.length()) {
                        found |= pattern.charAt(at + 1) == c;
                        at += 2;
                    } else if (at + 2 < pattern.length() && pattern.charAt(at + 1) == '-') {
                        int low = Math.min(pattern.charAt(at), pattern.charAt(at + 2));
                        int high = Math.max(pattern.charAt(at), pattern.charAt(at + 2));
                        found |= c >= low && c <= high;
                        at += 3;
                    } else {
                        found |= pattern.charAt(at) == c;
                        at++;
                    }
                }
                yield found != negated && matches(pattern, Math.min(at + 1, pattern.length()), text, t + 1);
            }
            default -> pattern.charAt(p) == c && matches(pattern, p + 1, text, t + 1);
        };
    }

    @Test
    @ProcessorTimeout(seconds = 5)
    @Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void hostilePatternsAreNotSlow() {
        byte[] pattern = Ascii.bytes("a*".repeat(1000) + "b");
        byte[] text = Ascii.bytes("a".repeat(20_000));
        assertEquals(false, Glob.of(pattern).matches(text));
    }

    @Property(tries = 500)
    void longMiddlesAgreeWithThePlainMatcher(@ForAll long seed) {
        Random random = new Random(seed);
        StringBuilder text = new StringBuilder();
        random.ints(300, 0, 8).forEach(i -> text.append(i == 0 ? '\u00e9' : 'a'));
        StringBuilder pattern = new StringBuilder("*" + text.substring(random.nextInt(100), 250) + "*");
        for (char changed : "**?aa".toCharArray()) {
            pattern.setCharAt(random.nextInt(pattern.length()), changed);
        }

        assertEquals(
                matches(pattern.toString(), 0, text.toString(), 0),
                Glob.of(Ascii.bytes(pattern.toString())).matches(Ascii.bytes(text.toString())));
    }

    @Test
    void patternsAboveTheLimitsAreRefused() {
        String longest = "a".repeat(Glob.MAX_ELEMENTS);
        String classes = "[a]".repeat(Glob.MAX_ELEMENTS);
        assertTrue(Glob.of(Ascii.bytes("*" + classes + "*")).matches(Ascii.bytes(longest)));

        for (String pattern : List.of("*" + longest + "*a*", classes + "[a]", "a".repeat(Glob.MAX_BYTES + 1))) {
            assertThrows(Glob.TooComplexException.class, () -> Glob.of(Ascii.bytes(pattern)));
        }
    }
}
