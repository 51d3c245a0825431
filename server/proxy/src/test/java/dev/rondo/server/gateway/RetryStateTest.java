package dev.rondo.server.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class RetryStateTest {
    private final RetryState delay = new RetryState("no connection", -10);

    @Test
    void itLastsFromTheFirstFailureToTheLastOne() {
        assertEquals(0, delay.lastedNs());
        delay.failed("LOADING", 1000);
        assertEquals(1010, delay.lastedNs());
        assertEquals("LOADING", delay.problem());
    }

    @Test
    void theTimeThatABlockingCommandSpendsOnItsNodeDoesNotCount() {
        delay.pause(0);
        delay.failed("no node", 1000);
        delay.failed("no node", 1005);
        assertEquals(15, delay.lastedNs());
    }
}
