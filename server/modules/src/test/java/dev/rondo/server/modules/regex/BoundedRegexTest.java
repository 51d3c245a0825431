package dev.rondo.server.modules.regex;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BoundedRegexTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{999}){999}){999}",
                "(a{1,999}[(]){999,}",
                "(a{999}[](]){999}",
                "(a{999}[[:alpha:](]){999}",
                "[+-[:a:](a{999}){999}]",
                "(a{999}\\Q(\\E){999}",
                "(a{999}\\(){999}",
                "a{999}(?i){999}",
                "a{999}\\Q\\E{999}",
                "(?i)\\x{1c80}",
                "(?si)[a-\\x{2000}]",
                "(a"
            })
    void invalidAndExplodingPatternsAreRefused(String pattern) {
        assertThrows(IllegalArgumentException.class, () -> BoundedRegex.compile(pattern, false));
    }

    @Test
    void repetitionsInARowOnlyAddUp() {
        assertTrue(BoundedRegex.compile("(ab){20}".repeat(9), true).isFoundIn("x" + "AB".repeat(180)));
    }

    @Test
    void anyLetterMayBeInATextWhileCaseIsIgnored() {
        assertFalse(BoundedRegex.compile("a|bc|\\x{432}x|[\\x{4e00}-\\x{4eff}]", true)
                .isFoundIn(Character.toString(0x1c80)));
    }

    @Test
    void aSearchDoesNotBacktrack() {
        assertFalse(BoundedRegex.compile("(a*)*b", false).isFoundIn("a".repeat(1000)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\\pL", "\\x{1d00}-\\x{10400}"})
    void onlyAFewLargeClassesAreCompiled(String members) {
        assertTrue(BoundedRegex.compile("[" + members + "]", true).isFoundIn(Character.toString(0x4e00)));
        assertThrows(IllegalArgumentException.class, () -> BoundedRegex.compile("[" + members.repeat(101) + "]", true));
    }
}
