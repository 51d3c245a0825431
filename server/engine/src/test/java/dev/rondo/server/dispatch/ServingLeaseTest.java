package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ServingLeaseTest {
    private static final long LENGTH_NS = 1_000_000_000;
    private static final long START_MS = 1_000_000;

    private final ServingLease lease = new ServingLease();
    private final long startNs = System.nanoTime();

    @BeforeEach
    void renew() {
        assertTrue(lease.renew(LENGTH_NS, startNs, START_MS));
    }

    @Test
    void aLateRenewalDoesNotMakeTheLeaseValidForAnEarlierReadingOfTheClock() {
        long afterThePauseNs = startNs + 2 * LENGTH_NS;
        assertFalse(lease.renew(LENGTH_NS, afterThePauseNs + 100, START_MS + 2000));
        assertTrue(lease.isOver(afterThePauseNs, START_MS));
    }

    @Test
    void anEndedLeaseIsOverAtAnyTimeUntilItIsRestored() {
        lease.end();
        assertTrue(lease.isOver(startNs, START_MS));
        assertFalse(lease.renew(LENGTH_NS, startNs + 1, START_MS));
        lease.restore(LENGTH_NS, startNs + 2, startNs + 3, START_MS);
        assertFalse(lease.isOver(startNs + 4, START_MS));
    }
}
