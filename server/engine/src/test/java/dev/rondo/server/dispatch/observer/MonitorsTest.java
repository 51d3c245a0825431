package dev.rondo.server.dispatch.observer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.command.Clock;
import java.lang.management.ManagementFactory;
import java.util.Random;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How the lines of MONITOR are made. */
@Timeout(60)
class MonitorsTest {
    private static PlainEngine nodeWithMicros(LongSupplier micros) {
        return PlainEngine.withClock(new Clock() {
            @Override
            public long nowMs() {
                return System.currentTimeMillis();
            }

            @Override
            public long nowMicros() {
                return micros.getAsLong();
            }
        });
    }

    @Test
    void theTimeHasSixDecimals() {
        try (PlainEngine engine = nodeWithMicros(() -> 1_700_000_000_000_042L)) {
            WireClient monitor = engine.connect();
            monitor.call("MONITOR");
            WireClient client = engine.connect();
            client.call("ECHO", "");
            assertEquals("1700000000.000042 [0 " + client.address() + "] \"ECHO\" \"\"", monitor.read());
        }
    }

    @Test
    void aCommandThatCannotBeShownSucceedsAndTheMonitorIsDisconnected() {
        LongSupplier failing = () -> {
            throw new OutOfMemoryError("of a test");
        };
        try (PlainEngine engine = nodeWithMicros(failing)) {
            WireClient monitor = engine.connect();
            assertEquals("OK", monitor.call("MONITOR"));
            assertEquals("OK", engine.connect().call("SET", "k", "v"));
            assertTrue(monitor.isClosedByServer());
        }
    }

    @Test
    void aBinaryArgumentTakesNoMoreMemoryThanItsLine() {
        byte[] value = new byte[100_000];
        new Random(1).nextBytes(value);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long bytes = 0;
        for (int round = 0; round < 2; round++) { // the first round loads classes
            long before = threads.getCurrentThreadAllocatedBytes();
            new Monitors().show(0, 0, "lua", new byte[][] {value});
            bytes = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertTrue(bytes < 4L * value.length, bytes + " bytes");
    }
}
