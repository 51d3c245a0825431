package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.Identity;
import dev.rondo.membership.placement.Samples;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SuspicionsTest {
    private static final long MS = 1_000_000;
    private static final Identity ONE = Identity.of(Samples.member(1));
    private static final Identity TWO = Identity.of(Samples.member(2));
    private static final List<Identity> BOTH = List.of(ONE, TWO);

    private final Suspicions suspicions = new Suspicions();
    private long nowNs = Long.MAX_VALUE - 1000 * MS; // wraps around while the tests run

    private Set<Identity> suspects() {
        return suspicions.among(BOTH, nowNs);
    }

    @Test
    void whoseSocketsAreClosedIsSuspectedUntilTheViewIsWithoutIt() {
        suspicions.closed(TWO, nowNs);
        assertEquals(Set.of(TWO), suspects());
        assertEquals(Set.of(), suspicions.among(List.of(ONE), nowNs));
        assertEquals(Set.of(), suspects(), "another life of it would have another identity");
    }

    @Test
    void aSuspicionThatNobodyRepeatsEnds() {
        suspicions.closed(TWO, nowNs);
        nowNs += 900 * MS;
        suspicions.closed(TWO, nowNs);
        nowNs += 900 * MS;
        assertEquals(Set.of(TWO), suspects());
        assertEquals(100 * MS, suspicions.waitNs(nowNs));
        nowNs += 100 * MS;
        assertEquals(Set.of(), suspects());
        assertEquals(Long.MAX_VALUE, suspicions.waitNs(nowNs));
    }

    @Test
    void whoAnswersIsSparedForAWhile() {
        suspicions.closed(TWO, nowNs);
        suspicions.answered(TWO, nowNs);
        assertEquals(Set.of(), suspects());
        nowNs += 5000 * MS;
        suspicions.closed(TWO, nowNs);
        assertEquals(Set.of(), suspects());
        assertEquals(Long.MAX_VALUE, suspicions.waitNs(nowNs));
        nowNs += 5000 * MS;
        suspicions.closed(TWO, nowNs);
        assertEquals(Set.of(TWO), suspects());
    }
}
