package dev.rondo.server.scripting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever a script does, it can be ended, and the node serves others meanwhile and afterwards. */
@Tag("slow")
class HostileScriptsTest {
    private static final int KILLED_AFTER_MS = 50;
    private static final long MAX_NS = TimeUnit.SECONDS.toNanos(10); // a second on a machine that does nothing else

    private static PlainEngine engine;
    private static WireClient other;

    @BeforeAll
    static void start() {
        engine = new PlainEngine("busy-reply-threshold", "20");
        other = engine.connect();
    }

    @AfterAll
    static void stop() {
        engine.close();
    }

    static List<String> scripts() throws IOException {
        try (InputStream in = HostileScriptsTest.class.getResourceAsStream("hostile-scripts.txt")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .collect(Collectors.toList());
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void aScriptCannotStopOthers(String script) {
        WireClient client = engine.connect();
        client.send("EVAL", script, "1", "k");
        assertEnds(client);
    }

    /** It was short before, and so it begins on the event loop of its client. */
    @ParameterizedTest
    @MethodSource("scripts")
    void aScriptCannotStopItsEventLoop(String script) {
        String calmAtFirst = "if ARGV[1] == 'calm' then return 7 end " + script;
        WireClient client = engine.connect();
        for (int i = 0; i < 2; i++) {
            assertEquals(7L, client.call("EVAL", calmAtFirst, "1", "k", "calm"));
        }
        client.send("EVAL", calmAtFirst, "1", "k", "hostile");
        assertEnds(client);
    }

    private static void assertEnds(WireClient client) {
        boolean isKilled = false;
        long longestNs = 0;
        long killedAtNs = System.nanoTime();
        while (client.isSilentFor(KILLED_AFTER_MS)) {
            long askedAtNs = System.nanoTime();
            assertEquals("PONG", other.call("PING"));
            if (!isKilled) {
                isKilled = "OK".equals(other.call("SCRIPT", "KILL"));
                killedAtNs = System.nanoTime();
            }
            longestNs = Math.max(longestNs, System.nanoTime() - askedAtNs);
            assertTrue(System.nanoTime() - killedAtNs < MAX_NS, "the script does not end");
        }
        assertTrue(longestNs < MAX_NS, "others have waited");
        client.read();
        client.close();
        assertEquals(1L, other.call("EVAL", "return 1", "1", "k"));
    }
}
