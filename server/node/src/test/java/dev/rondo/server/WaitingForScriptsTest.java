package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.Socket;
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
    private static final String ENDLESS = "1e15";
    /** About a second. */
    private static final String LONG = "5e7";

    private final PlainNode node = new PlainNode("busy-reply-threshold", "60000");
    private final WireClient admin = node.connect();

    @AfterEach
    void stop() {
        node.close();
    }

    /** Starts a script that its event loop takes for a short one, so that it leaves the loop and no lane is busy. */
    private WireClient moved(String loops) {
        WireClient client = node.connect();
        for (int i = 0; i < 3; i++) {
            assertEquals(1L, client.call("EVAL", LOOP, "1", "k", "1"));
        }
        client.send("EVAL", LOOP, "1", "k", loops);
        WireClient waiting = node.connect();
        await().until(() -> !isAnswered(waiting, "GET", "k"));
        return client;
    }

    private static boolean isAnswered(WireClient client, String... command) {
        client.send(command);
        if (client.isSilentFor(50)) {
            return false;
        }
        client.read();
        return true;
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
        WireClient endless = moved(ENDLESS);
        List<WireClient> waiting = Stream.generate(node::connect).limit(20).toList();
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
                    WireClient client = WireClient.to(node.port());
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
        WireClient first = node.connect();
        first.send("BZPOPMIN", "source", "0");
        awaitBlocked(1);
        WireClient second = node.connect();
        second.send("BLMOVE", "source", "k", "LEFT", "LEFT", "0");
        awaitBlocked(2);
        WireClient endless = moved(ENDLESS);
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
        WireClient busy = moved(LONG);
        WireClient client = node.connect();
        client.sendRaw(WireClient.request("INCR", "k"));
        client.sendRaw(WireClient.request("EVAL", "return 1", "0"));
        client.sendRaw(WireClient.request("INCR", "k"));
        client.shutdownOutput();
        WireClient scripted = node.connect();
        scripted.send("EVAL", "return 1", "0");
        scripted.shutdownOutput();
        assertEquals(1L, busy.readPatiently());
        for (long expected : new long[] {1, 1, 2}) {
            assertEquals(expected, client.read());
        }
        assertTrue(client.isClosedByServer());
        assertEquals(1L, scripted.read());
        assertTrue(scripted.isClosedByServer());
    }

    @Test
    void whatAClientSentBeforeItLeftRuns() {
        WireClient busy = moved(LONG);
        WireClient client = node.connect();
        client.send("SET", "k", "x");
        client.close();
        assertEquals(1L, busy.readPatiently());
        await().until(() -> "x".equals(admin.call("GET", "k")));
    }

    @Test
    void aPipelineRunsAfterAResetUpToTheFirstCommandThatBlocks() {
        WireClient busy = moved(LONG);
        long before = connected();
        WireClient client = node.connect();
        client.sendTogether("PING", "APPEND k a", "EVAL return 0", "APPEND k b", "BLPOP list 0", "APPEND k c");
        assertEquals("PONG", client.read());
        client.reset();
        assertEquals(1L, busy.readPatiently());
        await().until(() -> connected() == before);
        assertEquals("ab", admin.call("GET", "k"));
    }

    @Test
    void aConnectionThatIsResetDuringTheWaitEndsWithTheWait() throws IOException {
        WireClient endless = moved(ENDLESS);
        long before = connected();
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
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
