package dev.rondo.server.dispatch;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients of a plain server that wait for the script of another client. */
@Timeout(60)
class WaitingForScriptsTest {
    private static final int WINDOW_MS = 500;

    private static final String LOOP = "redis.call('GET', KEYS[1]) for i = 1, tonumber(ARGV[1]) do end return 1";
    /** With the argument "long", it outlasts its time on an event loop, and runs until "end" has a subscriber. */
    private static final String SHORT_OR_LONG = """
            redis.call('GET', KEYS[1])
            if ARGV[1] == 'long' then
              for i = 1, 1e6 do end
              redis.call('PUBLISH', 'moved', '')
              while redis.call('PUBSUB', 'NUMSUB', 'end')[2] == 0 do
                for i = 1, 1e4 do end
              end
            end
            return 1""";

    private final PlainEngine engine = PlainEngine.shadowed("busy-reply-threshold", "60000");
    private final WireClient admin = engine.connect();
    private final WireClient subscriber = engine.connect();

    @AfterEach
    void stop() {
        engine.close();
    }

    /**
     * Starts a script that its event loop takes for a short one, so that it leaves the loop and no script thread is
     * busy.
     */
    private WireClient moved() {
        WireClient client = engine.connect();
        for (int i = 0; i < 3; i++) {
            assertEquals(1L, client.call("EVAL", SHORT_OR_LONG, "1", "k", "short"));
        }
        subscriber.call("SUBSCRIBE", "moved");
        client.send("EVAL", SHORT_OR_LONG, "1", "k", "long");
        subscriber.read();
        WireClient waiting = engine.connect();
        assertEquals("PONG", waiting.call("PING"));
        waiting.send("GET", "k");
        assertTrue(waiting.isSilentFor(50));
        return client;
    }

    /** Gives the server time to notice what other clients have done, and then lets the script of a client end. */
    private void endScript(WireClient busy) {
        assertTrue(busy.isSilentFor(200));
        subscriber.call("SUBSCRIBE", "end");
        assertEquals(1L, busy.read());
    }

    private void assertEventLoopsSleep() {
        long before = eventLoopsMs();
        assertTrue(admin.isSilentFor(WINDOW_MS));
        long busyMs = eventLoopsMs() - before;
        assertTrue(busyMs < WINDOW_MS / 10, () -> "the event loops were busy for " + busyMs + " ms");
    }

    /** Processor time of all event loops of this process. */
    private static long eventLoopsMs() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long ns = 0;
        for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
            if (thread != null && thread.getThreadName().startsWith("client-")) {
                ns += Math.max(0, threads.getThreadCpuTime(thread.getThreadId()));
            }
        }
        return TimeUnit.NANOSECONDS.toMillis(ns);
    }

    private void killScript() {
        assertEquals("OK", admin.call("CONFIG", "SET", "busy-reply-threshold", "1"));
        await().until(() -> admin.call("SCRIPT", "KILL").equals("OK"));
    }

    @Test
    void shortScriptsSleepUntilAScriptThatHasLeftItsEventLoopEnds() {
        assertEquals(1L, admin.call("EVAL", "return 1", "0"));
        WireClient endless = moved();
        List<WireClient> waiting = Stream.generate(engine::connect).limit(20).toList();
        waiting.forEach(client -> client.send("EVAL", "return 1", "0"));
        assertEventLoopsSleep();
        killScript();
        assertInstanceOf(WireClient.Err.class, endless.read());
        waiting.forEach(client -> assertNotNull(client.read())); // BUSY, or the result
        assertEquals(1L, admin.call("EVAL", "return 1", "0"));
    }

    @Test
    void shortScriptsGetTheirTurnWhileLongOnesFollowOneAnother() {
        assertEquals(1L, admin.call("EVAL", "return 1", "0"));
        AtomicBoolean over = new AtomicBoolean();
        List<CompletableFuture<Void>> busy = Stream.generate(() -> CompletableFuture.runAsync(() -> {
                    WireClient client = WireClient.to(engine.port());
                    while (!over.get()) {
                        assertEquals(1L, client.call("EVAL", LOOP, "1", "k", "300000"));
                    }
                    client.close();
                }))
                .limit(3)
                .toList();
        for (int i = 0; i < 100; i++) {
            assertEquals(1L, admin.call("EVAL", "return 1", "0"));
        }
        over.set(true);
        busy.forEach(CompletableFuture::join);
    }

    /**
     * The first client in the queue can't take the element, so the server must look at the target of the second one.
     */
    @Test
    void aMoveSleepsUntilTheScriptThatKeepsItsTargetEnds() {
        WireClient first = engine.connect();
        first.send("BZPOPMIN", "source", "0");
        awaitBlocked(1);
        WireClient second = engine.connect();
        second.send("BLMOVE", "source", "k", "LEFT", "LEFT", "0");
        awaitBlocked(2);
        WireClient endless = moved();
        assertEquals(1L, admin.call("RPUSH", "source", "x"));
        assertEventLoopsSleep();
        killScript();
        assertInstanceOf(WireClient.Err.class, endless.read());
        assertEquals("x", second.read());
    }

    private void awaitBlocked(int clients) {
        await().until(() -> admin.call("INFO", "clients").toString().contains("blocked_clients:" + clients + "\r\n"));
    }

    // ---- clients that have hung up ----

    /** Redis would have run the script before it read the requests, so the client must not notice a difference. */
    @Test
    void whatAClientSentBeforeItClosedItsSideRunsAndIsAnswered() {
        assertEquals(1L, admin.call("EVAL", "return 1", "0"));
        WireClient busy = moved();
        WireClient client = engine.connect();
        client.sendRaw(WireClient.request("INCR", "k"));
        client.sendRaw(WireClient.request("EVAL", "return 1", "0"));
        client.sendRaw(WireClient.request("INCR", "k"));
        client.shutdownOutput();
        WireClient scripted = engine.connect();
        scripted.send("EVAL", "return 1", "0");
        scripted.shutdownOutput();
        endScript(busy);
        for (long expected : new long[] {1, 1, 2}) {
            assertEquals(expected, client.read());
        }
        assertTrue(client.isClosedByServer());
        assertEquals(1L, scripted.read());
        assertTrue(scripted.isClosedByServer());
    }

    @Test
    void whatAClientSentBeforeItLeftRuns() {
        WireClient busy = moved();
        WireClient client = engine.connect();
        client.send("SET", "k", "x");
        client.close();
        endScript(busy);
        await().until(() -> "x".equals(admin.call("GET", "k")));
    }

    @Test
    void aPipelineRunsAfterAResetUpToTheFirstCommandThatBlocks() {
        WireClient busy = moved();
        long before = connected();
        WireClient client = engine.connect();
        client.sendTogether("PING", "APPEND k a", "EVAL return 0", "APPEND k b", "BLPOP list 0", "APPEND k c");
        assertEquals("PONG", client.read());
        client.reset();
        endScript(busy);
        await().until(() -> connected() == before);
        assertEquals("ab", admin.call("GET", "k"));
    }

    @Test
    void aConnectionThatIsResetDuringTheWaitEndsWithTheWait() throws IOException {
        WireClient endless = moved();
        long before = connected();
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), engine.port())) {
            await().pollDelay(Duration.ZERO).until(() -> connected() == before + 1);
            client.getOutputStream().write(WireClient.request("GET", "k"));
            client.shutdownOutput();
            assertEventLoopsSleep();
            assertEquals(before + 1, connected());
            client.setSoLinger(true, 0); // close() resets the connection
        }
        assertEventLoopsSleep();
        killScript();
        assertInstanceOf(WireClient.Err.class, endless.read());
        await().until(() -> connected() == before);
    }

    private long connected() {
        return ((String) admin.call("CLIENT", "LIST")).lines().count();
    }
}
