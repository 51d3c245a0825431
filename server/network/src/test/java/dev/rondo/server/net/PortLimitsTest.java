package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class PortLimitsTest {
    private final PortLimits limits = new PortLimits();
    private final PortLimits.Port main = new PortLimits.Port(true);
    private final PortLimits.Port side = new PortLimits.Port(false);

    /** Admits clients until one is refused, and returns their number. */
    private int fill(PortLimits.Port port, int maxClients, boolean hasSocket, boolean isLoopback) {
        int admitted = 0;
        while (limits.tryAdmit(port, maxClients, hasSocket, isLoopback)) {
            admitted++;
        }
        return admitted;
    }

    @Test
    void eachPortTakesMaxclientsAndAFewMoreFromLoopback() {
        assertEquals(200, fill(side, 200, true, false));
        assertFalse(limits.isFull(main, 200));
        assertEquals(200, fill(main, 200, true, false));
        assertTrue(limits.isFull(main, 200));
        assertEquals(PortLimits.LOOPBACK_RESERVE, fill(main, 200, true, true));
    }

    @Test
    void withFewFilesTheMainPortKeepsHalfOfTheSockets() {
        limits.maxSockets(768);

        assertEquals(384 + PortLimits.OWN_SOCKETS, fill(side, 768, true, false));
        assertEquals(384, fill(main, 768, true, false));
        assertEquals(384, fill(main, 768, false, false), "relayed clients need no socket");
        limits.release(side, true);
        limits.release(main, false);
        assertEquals(1, fill(main, 768, true, false));
    }

    @Test
    void aMainPortWithAllSocketsLeavesTheOthersAFew() {
        limits.maxSockets(768);

        assertEquals(768, fill(main, 768, true, false));
        assertEquals(PortLimits.OWN_SOCKETS, fill(side, 768, true, false));
    }
}
