package dev.rondo.server.command.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.ProcessorTimeout;
import dev.rondo.server.WireClient;
import dev.rondo.server.WireClient.Err;
import dev.rondo.server.client.session.Transaction;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionCommandsTest {
    private static final Err ABORTED = new Err("EXECABORT Transaction discarded because of previous errors.");

    private final AtomicLong clockAheadMs = new AtomicLong();
    private PlainEngine engine;
    private WireClient client;
    private WireClient other;

    @BeforeEach
    void start() {
        engine = PlainEngine.shadowed(() -> System.currentTimeMillis() + clockAheadMs.get());
        client = engine.connect();
        other = engine.connect();
        client.call("MSET", "k", "1", "k2", "2");
    }

    @AfterEach
    void stop() {
        engine.close();
    }

    private Object execAfter(String... words) {
        client.call("MULTI");
        assertEquals("QUEUED", client.call(words));
        return client.call("EXEC");
    }

    @Test
    void queuedCommandsRunTogetherAndAnErrorStopsNone() {
        client.call("MULTI");
        client.call("SET", "a", "word");
        client.call("INCR", "a");
        client.call("SELECT", "1");
        client.call("SET", "a", "elsewhere");
        client.call("DBSIZE");
        client.call("SELECT", "0");
        client.call("GET", "a");
        Err notANumber = new Err("ERR value is not an integer or out of range");
        assertEquals(List.of("OK", notANumber, "OK", "OK", 1L, "OK", "word"), client.call("EXEC"));
    }

    @Test
    void aCommandThatCannotBeQueuedSpoilsTheTransaction() {
        client.call("MULTI");
        client.call("SET", "k", "changed");
        assertEquals(new Err("ERR wrong number of arguments for 'get' command"), client.call("GET"));
        assertEquals("QUEUED", client.call("GET", "k"));
        assertEquals(ABORTED, client.call("EXEC"));
        assertEquals("1", client.call("GET", "k"));
    }

    @Test
    void stateCommandsAreRefusedWithoutSpoilingAnything() {
        assertEquals(new Err("ERR EXEC without MULTI"), client.call("EXEC"));
        assertEquals(new Err("ERR DISCARD without MULTI"), client.call("DISCARD"));
        client.call("MULTI");
        assertEquals(new Err("ERR MULTI calls can not be nested"), client.call("MULTI"));
        assertEquals(new Err("ERR WATCH inside MULTI is not allowed"), client.call("WATCH", "k"));
        assertEquals("QUEUED", client.call("GET", "k"));
        assertEquals(List.of("1"), client.call("EXEC"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET k 1",
                "DEL k",
                "INCR k",
                "APPEND k x",
                "EXPIRE k 100",
                "RENAME k x",
                "RENAME k2 k",
                "FLUSHALL",
                "COPY k2 k REPLACE",
                "MOVE k 3",
                "GETDEL k",
                "SETRANGE k 0 9",
                "MSET x 1 k 2",
                "EXPIRE k -1"
            })
    void aWatchedKeyThatWasWrittenStopsTheTransaction(String write) {
        client.call("WATCH", "k");
        other.call(write.split(" "));
        assertNull(execAfter("SET", "k", "lost"));
        assertEquals(List.of("OK"), execAfter("SET", "k", "again"), "the watch ended with EXEC");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET k",
                "TOUCH k",
                "SET k2 5",
                "PERSIST k",
                "SETNX k 5",
                "SET k 5 NX",
                "DEL x",
                "MSETNX k 1 x 2",
                "COPY k2 k",
                "RENAMENX k2 k",
                "EXPIRE k 100 XX",
                "GETEX k"
            })
    void whatDoesNotChangeAWatchedKeyStopsNothing(String command) {
        client.call("WATCH", "k");
        other.call(command.split(" "));
        assertEquals(List.of("1"), execAfter("GET", "k"));
    }

    @Test
    void aWatchEndsWithUnwatchAndDiscard() {
        client.call("WATCH", "k");
        client.call("UNWATCH");
        other.call("SET", "k", "2");
        assertEquals(List.of("2"), execAfter("GET", "k"));
        client.call("WATCH", "k");
        client.call("MULTI");
        client.call("DISCARD");
        other.call("SET", "k", "3");
        assertEquals(List.of("3"), execAfter("GET", "k"));
    }

    @Test
    void aKeyThatExpiresUnderTheWatchStopsTheTransaction() {
        client.call("SET", "k", "v", "PX", "1000000");
        client.call("WATCH", "k");
        clockAheadMs.set(2_000_000);
        assertNull(other.call("GET", "k"));
        assertNull(execAfter("PING"));
    }

    @Test
    void aKeyThatHadExpiredBeforeTheWatchDoesNotStopIt() {
        client.call("MSETEX", "1", "k", "v", "PXAT", "1");
        client.call("WATCH", "k");
        assertNull(other.call("GET", "k"));
        assertEquals(List.of("PONG"), execAfter("PING"));
    }

    @Test
    @Tag("slow")
    void optimisticIncrementsLoseNothing() throws Exception {
        int threads = 4;
        int increments = 200;
        client.call("SET", "counter", "0");
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                WireClient each = engine.connect();
                all.add(pool.submit(() -> increment(each, increments)));
            }
            for (Future<?> each : all) {
                each.get();
            }
        } finally {
            pool.shutdownNow();
        }
        assertEquals(Integer.toString(threads * increments), client.call("GET", "counter"));
    }

    private static void increment(WireClient client, int times) {
        for (int done = 0; done < times; ) {
            client.call("WATCH", "counter");
            long next = Long.parseLong(String.valueOf(client.call("GET", "counter"))) + 1;
            client.call("MULTI");
            client.call("SET", "counter", Long.toString(next));
            if (client.call("EXEC") != null) {
                done++;
            }
        }
    }

    /** Clearing the buckets of the large watch for each small one would take minutes. */
    @Test
    @ProcessorTimeout(seconds = 20)
    void aLargeWatchDoesNotSlowDownLaterOnes() {
        Transaction transaction = new Transaction(() -> {});
        Slot slot = Locked.slot(0);
        for (int i = 0; i < 200_000; i++) {
            transaction.watch(slot, Ascii.decimal(i), 0);
            transaction.watch(Ascii.decimal(i), 1);
        }
        for (int i = 0; i < 200_000; i++) {
            transaction.unwatch();
            transaction.watch(slot, Ascii.decimal(i), 0);
            transaction.watch(Ascii.decimal(i), 1);
        }
        assertEquals(2, transaction.watchedKeys().size());
    }
}
