package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FreePortsTest {

    /** Nobody binds these ports, as if all their nodes were still starting. */
    @Test
    void separateCallersNeverShareAPort() {
        Set<Integer> used = new HashSet<>();
        for (int i = 0; i < FreePorts.MAX_CLAIMS - 8; i++) {
            int port = FreePorts.takeOne();
            for (int offset : FreePorts.OFFSETS) {
                assertTrue(used.add(port + offset), "port " + (port + offset) + " was handed out twice");
            }
        }
    }
}
