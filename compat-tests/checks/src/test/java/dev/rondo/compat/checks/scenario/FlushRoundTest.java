package dev.rondo.compat.checks.scenario;

import static dev.rondo.compat.checks.scenario.Transcripts.assertBreaks;
import static dev.rondo.compat.checks.scenario.Transcripts.assertHolds;
import static dev.rondo.compat.checks.scenario.Transcripts.transcript;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Good and broken histories of FLUSHALL and DBSIZE. One earlier write has an unknown outcome. */
class FlushRoundTest {
    @Test
    void aKeyThatSurvivesIsFound() {
        assertBreaks(Guarantee.CURRENT_READS, judge("FLUSHALL -> OK; EXISTS k -> 1", "DBSIZE -> ?"));
    }

    @Test
    void aWrongCountIsFound() {
        assertBreaks(Guarantee.CURRENT_READS, judge("FLUSHALL -> OK; EXISTS k -> 0", "DBSIZE -> 0; EXISTS k -> 1"));
        assertBreaks(Guarantee.CURRENT_READS, judge("FLUSHALL -> OK; EXISTS k -> 0", "DBSIZE -> 3; EXISTS k -> 1"));
    }

    @Test
    void anUnknownWriteMayBeCountedOrNot() {
        assertHolds(judge("FLUSHALL -> OK; EXISTS k -> 0", "DBSIZE -> 1; EXISTS k -> 1"));
        assertHolds(judge("FLUSHALL -> OK; EXISTS k -> 0", "DBSIZE -> 2; EXISTS k -> 1"));
    }

    @Test
    void aFailedFlushMayLeaveKeysOrRemoveThemLate() {
        assertHolds(judge("FLUSHALL -> -TRYAGAIN; EXISTS k -> 1", "DBSIZE -> 9; EXISTS k -> 1"));
        assertHolds(judge("FLUSHALL -> ?; EXISTS k -> 1", "DBSIZE -> 0; EXISTS k -> 0"));
    }

    private static Round.@Nullable Flaw judge(String flush, String count) {
        return new FlushRound(step(flush), step(count), 1).judge(List.of());
    }

    private static FlushRound.Step step(String text) {
        List<Exchange> all = transcript(text);
        return new FlushRound.Step(new NewKeys(transcript("SET k 1 -> OK")), all.get(0), all.subList(1, all.size()));
    }
}
