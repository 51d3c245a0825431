package dev.rondo.compat.checks.scenario;

import static dev.rondo.compat.checks.scenario.Transcripts.assertBreaks;
import static dev.rondo.compat.checks.scenario.Transcripts.assertHolds;
import static dev.rondo.compat.checks.scenario.Transcripts.transcript;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Good and broken histories of KEYS and SCAN. */
class ListingRoundTest {
    @Test
    void aMissedKeyIsFound() {
        assertBreaks(
                Guarantee.CURRENT_READS, judge("SET a -> QUEUED; SET b -> QUEUED; EXEC -> [OK OK]", "KEYS * -> [a]"));
        assertBreaks(
                Guarantee.CURRENT_READS, judge("SET a -> OK; SET b -> OK", "SCAN 0 -> 7 and [a]; SCAN 7 -> 0 and []"));
    }

    @Test
    void aRefusedKeyIsFound() {
        assertBreaks(Guarantee.CURRENT_READS, judge("SET a -> QUEUED; EXEC -> -TRYAGAIN", "KEYS * -> [a]"));
    }

    @Test
    void onlyScanMayReturnAKeyTwice() {
        assertHolds(judge("SET a -> OK", "SCAN 0 -> 7 and [a]; SCAN 7 -> 0 and [a]"));
        assertBreaks(Guarantee.CURRENT_READS, judge("SET a -> OK", "KEYS * -> [a a]"));
    }

    @Test
    void anUnknownKeyMayBeListedOrNot() {
        assertHolds(judge("SET a -> ?; SET b -> ?", "KEYS * -> [b]"));
        assertHolds(judge("SET a -> QUEUED; EXEC -> -NOQUORUM", "KEYS * -> []"));
    }

    @Test
    void aListingMayFail() {
        assertHolds(judge("SET a -> OK", "KEYS * -> -TRYAGAIN"));
        assertHolds(judge("SET a -> OK", "SCAN 0 -> 7 and []; SCAN 7 -> ?"));
    }

    private static Round.@Nullable Flaw judge(String writes, String listing) {
        return new ListingRound(new NewKeys(transcript(writes)), transcript(listing)).judge(List.of());
    }
}
