package dev.rondo.compat.checks.scenario;

import static dev.rondo.compat.checks.scenario.Transcripts.assertBreaks;
import static dev.rondo.compat.checks.scenario.Transcripts.assertHolds;
import static dev.rondo.compat.checks.scenario.Transcripts.transcript;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Good and broken histories of MSET and MGET. */
class CrossSlotRoundTest {
    @Test
    void aReadMaySeeAllOrNothing() {
        assertHolds(judge("OK", "[nil nil]", "[x x]"));
        assertHolds(judge("?", "-TRYAGAIN", "[x x]"));
        assertHolds(judge("?", "?", "[nil nil]"));
    }

    @Test
    void aPartOfAWriteIsFound() {
        assertBreaks(Guarantee.CURRENT_READS, judge("OK", "[x nil]", "[x x]"));
        assertBreaks(Guarantee.CURRENT_READS, judge("?", "[nil nil]", "[nil x]"));
    }

    @Test
    void anUntrueReplyIsFound() {
        assertBreaks(Guarantee.DURABILITY, judge("OK", "[nil nil]", "[nil nil]"));
        assertBreaks(Guarantee.PROTOCOL, judge("-TRYAGAIN", "[nil nil]", "[x x]"));
    }

    private static Round.@Nullable Flaw judge(String write, String read, String outcome) {
        Round round = new CrossSlotRound(
                List.of("a", "b"), transcript("MSET a x b x -> " + write), transcript("MGET a b -> " + read));
        return round.judge(transcript("MGET a b -> " + outcome));
    }
}
