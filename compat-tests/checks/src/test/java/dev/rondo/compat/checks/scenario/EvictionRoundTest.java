package dev.rondo.compat.checks.scenario;

import static dev.rondo.compat.checks.scenario.Transcripts.assertBreaks;
import static dev.rondo.compat.checks.scenario.Transcripts.assertHolds;
import static dev.rondo.compat.checks.scenario.Transcripts.transcript;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Good and broken histories of a key that loses its deadline in a full cache. */
class EvictionRoundTest {
    private static final long NO_DEADLINE = -1;
    private static final long GONE = -2;

    @Test
    void aKeyWithoutADeadlineMustStay() {
        assertHolds(judge("SET k -> OK; PERSIST k -> 1; STRLEN f -> 0", NO_DEADLINE));
        assertBreaks(Guarantee.DURABILITY, judge("SET k -> OK; PERSIST k -> 1; STRLEN f -> 0", GONE));
        assertBreaks(Guarantee.DURABILITY, judge("SET k -> OK; SET k -> OK; STRLEN f -> 0", 5000));
    }

    @Test
    void aKeyThatMayStillHaveItsDeadlineMayGo() {
        assertHolds(judge("SET k -> OK; PERSIST k -> 0; STRLEN f -> 0", GONE));
        assertHolds(judge("SET k -> OK; PERSIST k -> ?; STRLEN f -> 0", GONE));
        assertHolds(judge("SET k -> ?; SET k -> OK; STRLEN f -> 0", GONE));
    }

    @Test
    void aPartOfAFillerIsFound() {
        assertBreaks(Guarantee.PROTOCOL, judge("SET k -> OK; PERSIST k -> 1; STRLEN f -> 7", NO_DEADLINE));
    }

    @Test
    void withoutAnEvictionARoundProvesNothing() {
        assertTrue(round("SET k -> OK; PERSIST k -> 1; STRLEN f -> 0").isConclusive());
        assertFalse(round("SET k -> OK; PERSIST k -> 1; STRLEN f -> " + Evictions.FILLER_BYTES)
                .isConclusive());
    }

    private static Round round(String text) {
        List<Exchange> exchanges = transcript(text);
        return new EvictionRound(exchanges.get(0), exchanges.get(1), exchanges.get(2));
    }

    private static Round.@Nullable Flaw judge(String text, long leftMs) {
        return round(text).judge(List.of(new Exchange("PTTL k", Reply.integer(leftMs), 0, Port.MAIN, 0, 0)));
    }
}
