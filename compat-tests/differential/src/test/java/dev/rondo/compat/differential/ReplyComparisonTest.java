package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.resp.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplyComparisonTest {
    private static final Reply QUEUED = Reply.status("QUEUED");
    private static final Reply CROSS_SLOT = Reply.error("CROSSSLOT Keys in request don't hash to the same slot");

    @ParameterizedTest
    @ValueSource(strings = {"XREADGROUP a b c STREAMS k 0", "XREAD COUNT 1 STREAMS k 0 0"})
    void onlyRedisCountsTheSlotOfAMalformedReadAtExec(String read) {
        assertThrows(EndOfEpisodeException.class, () -> differenceAtExec(Model.REDIS, read));
        assertTrue(differenceAtExec(Model.VALKEY, read).isPresent());
    }

    @ParameterizedTest
    @ValueSource(strings = {"XREADGROUP GROUP g c NOACK STREAMS k 0", "XREAD COUNT 1 STREAMS k 0", "GET k"})
    void everyOtherMissingCrossSlotIsADifference(String read) {
        assertTrue(differenceAtExec(Model.REDIS, read).isPresent());
    }

    @Test
    void onlyRedisAbortsATransactionForTheSlotOfAMalformedRead() {
        ReplyComparison comparison = new ReplyComparison(Differences.of(Model.REDIS), new HashMap<>());
        Reply notServed = Reply.error("CLUSTERDOWN Hash slot not served");
        assertEquals(Optional.empty(), comparison.difference(command("XREAD STREAMS k 0"), notServed, QUEUED));
        assertThrows(
                EndOfEpisodeException.class,
                () -> comparison.difference(command("XREAD STREAMS k 0 0"), notServed, QUEUED));
    }

    /** Both servers queue the read and a GET of another slot. Only the model refuses EXEC for its slots. */
    private static Optional<String> differenceAtExec(Model model, String read) {
        ReplyComparison comparison = new ReplyComparison(Differences.of(model), new HashMap<>());
        comparison.difference(command(read), QUEUED, QUEUED);
        comparison.difference(command("GET other"), QUEUED, QUEUED);
        return comparison.difference(command("EXEC"), CROSS_SLOT, Reply.error("EXECABORT"));
    }

    private static Command command(String words) {
        return new Command(List.of(words.split(" ")), ReplyRule.EXACT);
    }
}
