package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.command.Clock;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A fault in a thread that runs scripts. */
class ScriptFaultTest {
    @Test
    void endsOneRequestAndNotTheNextScripts() {
        AtomicBoolean broken = new AtomicBoolean();
        Clock clock = () -> {
            if (Thread.currentThread().getName().startsWith("scripts-") && broken.getAndSet(false)) {
                throw new OutOfMemoryError("on purpose");
            }
            return System.currentTimeMillis();
        };
        try (PlainEngine engine = PlainEngine.withClock(clock)) {
            WireClient client = engine.connect();
            WireClient other = engine.connect();
            assertEquals(2L, other.call("EVAL", "return 2", "0")); // from now on its event loop can run it
            broken.set(true);
            client.send("EVAL", "return 1", "0");
            assertTrue(client.isClosedByServer());
            assertEquals(2L, other.call("EVAL", "return 2", "0"));
        }
    }
}
