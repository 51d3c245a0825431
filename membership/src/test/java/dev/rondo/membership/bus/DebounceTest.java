package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class DebounceTest {
    private static final long INTERVAL_NS = 10 * Debounce.DELAY_NS;

    private final Debounce debounce = new Debounce(INTERVAL_NS);

    @Test
    void furtherRequestsDoNotPostponeARun() {
        assertTrue(debounce.request(0));
        assertEquals(Debounce.DELAY_NS, debounce.waitNs(0));
        assertFalse(debounce.request(Debounce.DELAY_NS - 1));
        assertEquals(0, debounce.waitNs(Debounce.DELAY_NS));
    }

    @Test
    void aRunCoversAllRequestsBeforeIt() {
        debounce.request(0);
        debounce.running(1);
        assertEquals(Long.MAX_VALUE, debounce.waitNs(INTERVAL_NS));
    }

    @Test
    void runsKeepTheirIntervalUnlessARequestIsUrgent() {
        debounce.running(0);
        debounce.request(0);
        assertEquals(INTERVAL_NS, debounce.waitNs(0));
        assertTrue(debounce.requestUrgently(0));
        assertFalse(debounce.request(0));
        assertEquals(Debounce.DELAY_NS, debounce.waitNs(0));
    }
}
