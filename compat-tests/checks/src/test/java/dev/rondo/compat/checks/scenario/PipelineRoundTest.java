package dev.rondo.compat.checks.scenario;

import static dev.rondo.compat.checks.scenario.Transcripts.assertBreaks;
import static dev.rondo.compat.checks.scenario.Transcripts.assertHolds;
import static dev.rondo.compat.checks.scenario.Transcripts.transcript;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Good and broken histories of a pipeline on one key. */
class PipelineRoundTest {
    @Test
    void commandsInOrderAreAccepted() {
        assertHolds(judge("", "DEL k -> 0; SET k a -> OK; SETNX k b -> 0", "GET k -> a"));
        assertHolds(judge("", "RPUSHX k a -> 0; RPUSH k b -> 1; LPOP k -> b", "LRANGE k -> []"));
    }

    @Test
    void aCommandThatRanAfterTheNextOneIsFound() {
        assertBreaks(Guarantee.CURRENT_READS, judge("", "DEL k -> 1; SET k a -> OK", "GET k -> nil"));
        assertBreaks(Guarantee.CURRENT_READS, judge("RPUSH k a -> 1", "LRANGE k -> []; DEL k -> 1", "LRANGE k -> []"));
        assertBreaks(Guarantee.CURRENT_READS, judge("", "RPUSH k a -> ?; RPUSH k b -> ?", "LRANGE k -> [b a]"));
    }

    @Test
    void aWriteAfterAnInvitationToRepeatIsFound() {
        assertBreaks(Guarantee.PROTOCOL, judge("", "DEL k -> -MOVED; SET k a -> OK", "GET k -> a"));
        assertBreaks(Guarantee.PROTOCOL, judge("", "GET k -> -TRYAGAIN; SET k a -> OK", "GET k -> a"));
        assertBreaks(Guarantee.PROTOCOL, judge("", "GET k -> -LOADING; SET k a -> OK", "GET k -> a"));
        assertBreaks(Guarantee.CURRENT_READS, judge("", "GET k -> -CLUSTERDOWN; SET k a -> -NOQUORUM", "GET k -> a"));
    }

    @Test
    void commandsWithoutEffectMayFollowAnInvitationToRepeat() {
        assertHolds(judge("", "GET k -> -MOVED; DEL k -> 0; SET k a -> -NOQUORUM", "GET k -> nil"));
    }

    @Test
    void anUnknownWriteMayRunOrNot() {
        assertHolds(judge("", "DEL k -> 0; SET k a -> ?", "GET k -> a"));
        assertHolds(judge("", "DEL k -> 0; SET k a -> -NOREPLICAS", "GET k -> nil"));
        assertHolds(judge("RPUSH k a -> ?", "LRANGE k -> []; DEL k -> 0", "LRANGE k -> [a]"));
    }

    @Test
    void aLostWriteAndARefusedOneThatRanAreFound() {
        assertBreaks(Guarantee.CURRENT_READS, judge("", "SET k a -> OK", "GET k -> nil"));
        assertBreaks(Guarantee.CURRENT_READS, judge("", "SET k a -> -MOVED", "GET k -> a"));
    }

    private static Round.@Nullable Flaw judge(String setup, String pipeline, String outcome) {
        return new PipelineRound(transcript(setup), transcript(pipeline)).judge(transcript(outcome));
    }
}
