package dev.rondo.compat.checks.scenario;

import static dev.rondo.compat.checks.scenario.Transcripts.assertBreaks;
import static dev.rondo.compat.checks.scenario.Transcripts.assertHolds;
import static dev.rondo.compat.checks.scenario.Transcripts.transcript;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Good and broken histories of a transaction after WATCH. */
class WatchRoundTest {
    @Test
    void aWriteAfterAChangeOfAWatchedKeyIsFoundWhateverTheReply() {
        assertBreaks(Guarantee.CURRENT_READS, judge("WATCH a b -> OK", "SET b x -> OK", "[OK]", "1"));
        assertBreaks(Guarantee.CURRENT_READS, judge("WATCH a -> OK", "SET a x -> OK", "-NOQUORUM", "1"));
        assertBreaks(Guarantee.CURRENT_READS, judge("WATCH a -> OK", "SET a x -> OK", "?", "1"));
    }

    @Test
    void aTransactionMayAlwaysFail() {
        assertHolds(judge("WATCH a -> OK", "SET a x -> OK", "-NOQUORUM", "nil"));
        assertHolds(judge("WATCH a -> OK", "", "nil", "nil"));
    }

    @Test
    void aTransactionMayWriteUnlessAWatchedKeyHasCertainlyChanged() {
        assertHolds(judge("WATCH a -> OK", "SET a x -> ?", "[OK]", "1"));
        assertHolds(judge("WATCH b -> -MOVED; WATCH a -> OK", "SET b x -> OK", "[OK]", "1"));
        assertHolds(judge("WATCH a -> OK", "", "?", "1"));
    }

    @Test
    void anUntrueReplyIsFound() {
        assertBreaks(Guarantee.PROTOCOL, judge("WATCH a -> OK", "", "nil", "1"));
        assertBreaks(Guarantee.PROTOCOL, judge("WATCH a -> OK", "", "-TRYAGAIN", "1"));
        assertBreaks(Guarantee.DURABILITY, judge("WATCH a -> OK", "", "[OK]", "nil"));
    }

    private static Round.@Nullable Flaw judge(String watches, String changes, String exec, String data) {
        List<Exchange> transaction = transcript("MULTI -> OK; SET data 1 -> QUEUED; EXEC -> " + exec);
        return new WatchRound(transcript(watches), transcript(changes), transaction)
                .judge(transcript("GET data -> " + data));
    }
}
