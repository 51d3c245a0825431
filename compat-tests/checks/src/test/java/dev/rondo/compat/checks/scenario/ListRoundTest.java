package dev.rondo.compat.checks.scenario;

import static dev.rondo.compat.checks.scenario.Transcripts.assertBreaks;
import static dev.rondo.compat.checks.scenario.Transcripts.assertHolds;
import static dev.rondo.compat.checks.scenario.Transcripts.transcript;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Good and broken histories of a list with consumers. */
class ListRoundTest {
    @Test
    void eachElementMayBeInAnyOnePlace() {
        assertHolds(judge("RPUSH k a -> 1; BRPOP k -> nil", "[a]", "[]"));
        assertHolds(judge("RPUSH k a -> 1; RPUSH k b -> 1; BRPOP k -> [k a]; BLMOVE k -> b", "[]", "[b]"));
    }

    @Test
    void aLostElementIsFound() {
        assertBreaks(Guarantee.DURABILITY, judge("RPUSH k a -> 1; BRPOP k -> -MOVED", "[]", "[]"));
        assertBreaks(Guarantee.DURABILITY, judge("RPUSH k a -> 1; BLMOVE k -> ?", "[]", "[]"));
        assertBreaks(Guarantee.DURABILITY, judge("RPUSH k a -> 1; RPUSH k b -> -NOREPLICAS", "[b]", "[]"));
    }

    @Test
    void aDoubledElementIsFound() {
        assertBreaks(Guarantee.DURABILITY, judge("RPUSH k a -> 1; BRPOP k -> [k a]", "[a]", "[]"));
        assertBreaks(Guarantee.DURABILITY, judge("RPUSH k a -> 1; BLMOVE k -> ?", "[a]", "[a]"));
        assertBreaks(Guarantee.DURABILITY, judge("RPUSH k a -> 1; BLMOVE k -> a; BLMOVE k -> a", "[]", "[a]"));
    }

    @Test
    void anUnknownOutcomeExplainsOneElement() {
        assertHolds(judge("RPUSH k a -> 1; BRPOP k -> ?", "[]", "[]"));
        assertHolds(judge("RPUSH k a -> ?; RPUSH k b -> ?; BLMOVE k -> ?", "[]", "[b]"));
        assertBreaks(Guarantee.DURABILITY, judge("RPUSH k a -> 1; RPUSH k b -> 2; BRPOP k -> ?", "[]", "[]"));
    }

    @Test
    void anUntrueReplyIsFound() {
        assertBreaks(Guarantee.PROTOCOL, judge("RPUSH k a -> -MOVED", "[a]", "[]"));
        assertBreaks(Guarantee.DURABILITY, judge("RPUSH k a -> 1; BLMOVE k -> nil", "[]", "[a]"));
        assertBreaks(Guarantee.DURABILITY, judge("RPUSH k a -> 1; BLMOVE k -> a", "[a]", "[]"));
    }

    private static Round.@Nullable Flaw judge(String exchanges, String source, String target) {
        return new ListRound("k", transcript(exchanges)).judge(transcript("EXEC -> " + source + " and " + target));
    }
}
