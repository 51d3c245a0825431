package dev.rondo.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.Errors;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** INFO and other long descriptions of a node that has one event loop. */
@Timeout(60)
class SlowRepliesTest {
    /** Runs in the middle of the next INFO, which asks the clock for microseconds. */
    private final AtomicReference<Runnable> inNextInfo = new AtomicReference<>(() -> {});

    private final Semaphore held = new Semaphore(0);
    private final Semaphore released = new Semaphore(0);
    private final PlainEngine engine = PlainEngine.withClock(new InterruptingClock(), "io-threads", "1");
    private final WireClient client = engine.connect();

    private final class InterruptingClock implements Clock {
        @Override
        public long nowMs() {
            return System.currentTimeMillis();
        }

        @Override
        public long nowMicros() {
            inNextInfo.getAndSet(() -> {}).run();
            return Clock.super.nowMicros();
        }
    }

    @AfterEach
    void stop() {
        released.release();
        engine.close();
    }

    /** Sends requests with an INFO among them, which goes on only when it is {@link #released}. */
    private WireClient holdInfoOf(String requests) {
        inNextInfo.set(() -> {
            held.release();
            released.acquireUninterruptibly();
        });
        WireClient asking = engine.connect();
        asking.sendRaw(Ascii.bytes(requests));
        held.acquireUninterruptibly();
        return asking;
    }

    private static void assertInfo(Object reply) {
        assertTrue(String.valueOf(reply).startsWith("# Server\r\n"), () -> String.valueOf(reply));
    }

    @Test
    void infoHoldsUpOnlyTheLaterRequestsOfItsOwnClient() {
        WireClient asking = holdInfoOf("SET a 1\r\nINFO\r\nSET a 2\r\n");
        asking.shutdownOutput();
        assertEquals("1", client.call("GET", "a"));

        released.release();
        assertEquals("OK", asking.read());
        assertInfo(asking.read());
        assertEquals("OK", asking.read());
        assertTrue(asking.isClosedByServer());
    }

    @ParameterizedTest
    @ValueSource(strings = {"COMMAND", "COMMAND INFO", "COMMAND DOCS", "CONFIG GET *", "LATENCY HISTOGRAM"})
    void otherLongRepliesComeFromTheSameThreadInTheProtocolOfTheirClient(String request) {
        client.call("HELLO", "3");
        holdInfoOf("INFO\r\n");
        client.send(request.split(" "));
        assertTrue(client.isSilentFor(100));

        released.release();
        Class<?> type = request.equals("COMMAND") || request.equals("COMMAND INFO") ? List.class : Map.class;
        assertInstanceOf(type, client.read());
    }

    @ParameterizedTest
    @ValueSource(strings = {"CLIENT LIST", "CLIENT LIST TYPE normal"})
    void aListOfClientsIsAReportThatShowsItsCallerAsAtTheRequest(String request) {
        Object id = client.call("CLIENT", "ID");
        holdInfoOf("INFO\r\n");
        client.sendRaw(Ascii.bytes(request + "\r\n"));
        assertTrue(client.isSilentFor(100));

        released.release();
        String lines = String.valueOf(client.read());
        assertEquals(2, lines.lines().count(), lines);
        assertTrue(lines.startsWith("id=" + id + " "), lines);
        assertEquals(request.length() + 2, numberAfter(" qbuf=", lines));
    }

    @Test
    void aTransactionGetsItsReportAtOnce() {
        holdInfoOf("INFO\r\n");
        client.call("MULTI");
        client.call("INFO");
        assertInfo(assertInstanceOf(List.class, client.call("EXEC")).get(0));
    }

    @Test
    void aLongRequestDoesNotWaitInTheQueue() {
        holdInfoOf("INFO\r\n");
        assertInfo(client.call("INFO", "server", "x".repeat(5000)));
    }

    @Test
    void theTimeOfAReportCountsForItsCommandButNotForTheEventLoop() {
        WireClient asking = holdInfoOf("INFO\r\n");
        assertTrue(asking.isSilentFor(300));
        released.release();
        assertInfo(asking.read());

        String info = String.valueOf(client.call("INFO", "stats", "commandstats"));
        long commandUs = numberAfter("cmdstat_info:calls=1,usec=", info);
        assertTrue(commandUs >= 250_000, info);
        assertTrue(numberAfter("eventloop_duration_cmd_sum:", info) <= commandUs - 250_000, info);
    }

    private static long numberAfter(String label, String info) {
        Matcher found = Pattern.compile(label + "(\\d+)").matcher(info);
        assertTrue(found.find(), info);
        return Long.parseLong(found.group(1));
    }

    @Test
    void whenTheQueueIsFullTheEventLoopWritesTheReport() {
        holdInfoOf("INFO\r\n");
        for (int i = 0; i < SlowReplyExecutor.MAX_WAITING; i++) {
            WireClient each = engine.connect();
            each.sendRaw(Ascii.bytes("PING\r\nINFO\r\n"));
            assertEquals("PONG", each.read());
        }
        assertInfo(client.call("INFO"));
    }

    @Test
    void aReportThatFailsIsAnsweredAndCounted() {
        inNextInfo.set(() -> {
            throw new OutOfMemoryError("of a test");
        });
        assertEquals(new WireClient.Err(Errors.HEAP_EXHAUSTED), client.call("INFO"));
        String stats = String.valueOf(client.call("INFO", "commandstats"));
        assertTrue(stats.matches("(?s).*cmdstat_info:calls=1,[^\r]*failed_calls=1\r.*"), stats);
    }
}
