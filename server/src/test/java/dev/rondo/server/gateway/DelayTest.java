package dev.rondo.server.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class DelayTest {
    @Test
    void allWaitsInTheGatewayCountButNotTheTimeOnNodes() {
        Delay delay = new Delay();
        delay.waits("no connection", -10);
        delay.waits("no node", -5);
        delay.sent(0);
        assertEquals(10, delay.waitedNs(1000));

        delay.waits("LOADING", 1000);
        assertEquals(15, delay.waitedNs(1005));
        assertEquals("LOADING", delay.problem());
    }
}
