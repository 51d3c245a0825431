package dev.rondo.compat.checks.scenario;

import static dev.rondo.compat.checks.scenario.Transcripts.assertBreaks;
import static dev.rondo.compat.checks.scenario.Transcripts.assertHolds;
import static dev.rondo.compat.checks.scenario.Transcripts.transcript;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Good and broken histories of scripts that increment two counters. */
class ScriptRoundTest {
    @Test
    void aScriptWithoutAReplyMayHaveRunOrNot() {
        assertHolds(judge("EVAL -> [1 1]; EVAL -> ?; EVALSHA -> -NOSCRIPT", "[1 1]"));
        assertHolds(judge("EVAL -> [2 2]; EVAL -> ?", "[2 2]"));
        assertHolds(judge("EVAL -> ?", "[nil nil]"));
    }

    @Test
    void halfAScriptIsFound() {
        assertBreaks(Guarantee.ATOMICITY, judge("EVAL -> [1 2]; EVAL -> ?", "[2 2]"));
        assertBreaks(Guarantee.ATOMICITY, judge("EVAL -> ?", "[1 nil]"));
    }

    @Test
    void aScriptThatRanTwiceOrAlthoughRefusedIsFound() {
        assertBreaks(Guarantee.PROTOCOL, judge("EVAL -> [2 2]", "[2 2]"));
        assertBreaks(Guarantee.PROTOCOL, judge("EVAL -> -MOVED", "[1 1]"));
    }

    @Test
    void aLostScriptIsFound() {
        assertBreaks(Guarantee.DURABILITY, judge("EVAL -> [1 1]; EVAL -> [1 1]", "[1 1]"));
        assertBreaks(Guarantee.DURABILITY, judge("EVAL -> [1 1]; EVAL -> [2 2]", "[1 1]"));
    }

    private static Round.@Nullable Flaw judge(String exchanges, String counters) {
        return new ScriptRound(List.of("a", "b"), transcript(exchanges)).judge(transcript("MGET -> " + counters));
    }
}
