package dev.rondo.compat.checks.scenario;

import static dev.rondo.compat.checks.scenario.Transcripts.assertBreaks;
import static dev.rondo.compat.checks.scenario.Transcripts.assertHolds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A SET with 1000 ms to live was sent at 0 ms, and answered at 200 ms. */
class ExpiryRoundTest {
    private static final Reply FOUND = Reply.bulk("1");
    private static final Reply MISSING = Reply.of(Reply.Type.BULK, (String) null);
    private static final Exchange SET = exchange("SET k 1 PX 1000", Reply.status("OK"), Port.MAIN, 0, 200);

    @Test
    void theDeadlineLiesBetweenRequestAndReplyOfTheSet() {
        assertHolds(judge(get(FOUND, 1250), get(MISSING, 1400)));
        assertHolds(judge(get(FOUND, 500), get(MISSING, 950)));
        assertHolds(judge(pttl(700, 500), pttl(400, 600)));
    }

    @Test
    void aKeyThatOutlivesItsDeadlineIsFoundOnAnyCopy() {
        assertBreaks(Guarantee.NO_LATE_EXPIRY, judge(get(FOUND, 1400)));
        assertBreaks(Guarantee.NO_LATE_EXPIRY, judge(getCopy(FOUND, 1400)));
        assertBreaks(Guarantee.NO_LATE_EXPIRY, judge(pttl(1000, 500)));
        assertBreaks(Guarantee.PROTOCOL, judge(pttl(-1, 500)));
    }

    @Test
    void aKeyThatGoesEarlyIsFound() {
        assertBreaks(Guarantee.NO_EARLY_EXPIRY, judge(get(MISSING, 500)));
        assertBreaks(Guarantee.NO_EARLY_EXPIRY, judge(pttl(-2, 500)));
        assertBreaks(Guarantee.NO_EARLY_EXPIRY, judge(pttl(100, 500)));
    }

    @Test
    void aCopyMayLagButMustKeepAKeyThatItHasShown() {
        assertHolds(judge(getCopy(MISSING, 300), getCopy(FOUND, 400)));
        assertBreaks(Guarantee.NO_EARLY_EXPIRY, judge(getCopy(FOUND, 300), getCopy(MISSING, 400)));
    }

    @Test
    void theLargestErrorIsReported() {
        assertEquals(
                800 - ExpiryRound.TOLERANCE_MS,
                judge(get(FOUND, 1500), get(FOUND, 2000)).errorMs());
    }

    @Test
    void aFullCacheMayEvictTheKeyEarly() {
        assertHolds(new ExpiryRound(SET, List.of(get(MISSING, 500)), true).judge(List.of()));
    }

    private static Round.@Nullable Flaw judge(Exchange... reads) {
        return new ExpiryRound(SET, List.of(reads), false).judge(List.of());
    }

    private static Exchange get(Reply reply, long atMs) {
        return exchange("GET k", reply, Port.MAIN, atMs, atMs);
    }

    private static Exchange getCopy(Reply reply, long atMs) {
        return exchange("GET k", reply, Port.REPLICA, atMs, atMs);
    }

    private static Exchange pttl(long leftMs, long atMs) {
        return exchange("PTTL k", Reply.integer(leftMs), Port.MAIN, atMs, atMs);
    }

    private static Exchange exchange(String command, Reply reply, Port port, long sentMs, long endMs) {
        return new Exchange(command, reply, 0, port, sentMs * 1_000_000, endMs * 1_000_000);
    }
}
