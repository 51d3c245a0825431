package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two event loops run pipelines on the same key. */
@Tag("slow")
class BusyKeyTest {
    private static final int RUN = 10;

    /** Some increments of the key {@code k}, a request that ends their run, and more increments. */
    private static byte[] runsAround(String request) {
        ByteArrayOutputStream pipeline = new ByteArrayOutputStream();
        for (int i = 0; i <= 2 * RUN; i++) {
            pipeline.writeBytes(
                    i == RUN ? WireClient.request(request.split(" ", -1)) : WireClient.request("INCR", "k"));
        }
        return pipeline.toByteArray();
    }

    private static List<Object> readRuns(WireClient client) {
        List<Object> replies = new ArrayList<>();
        for (int i = 0; i <= 2 * RUN; i++) {
            replies.add(client.read());
        }
        return replies;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET other",
                "MGET a k z",
                "LPUSH k wrong-type",
                "GET k wrong-arity",
                "NONSENSE k",
                "EVAL return(redis.call('GET',KEYS[1])) 1 k",
                "WATCH k",
                "KEYS k",
                "GET {k}large"
            })
    void twoLoopsLoseNoIncrement(String between) {
        int rounds = 100;
        try (PlainEngine engine = new PlainEngine()) {
            List<WireClient> clients = List.of(engine.connect(), engine.connect());
            clients.get(0).call("SET", "{k}large", "x".repeat(100_000));
            clients.stream()
                    .map(client -> CompletableFuture.runAsync(
                            () -> Stream.generate(() -> runsAround(between))
                                    .limit(rounds)
                                    .forEach(pipeline -> {
                                        client.sendRaw(pipeline);
                                        readRuns(client);
                                    }),
                            task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join);
            for (WireClient client : clients) {
                assertEquals(Integer.toString(2 * rounds * 2 * RUN), client.call("GET", "k"));
            }
        }
    }

    @Test
    void aRequestThatBlocksInARunLeavesTheSlotFree() {
        try (PlainEngine engine = new PlainEngine()) {
            WireClient waiter = engine.connect();
            WireClient other = engine.connect();
            waiter.sendRaw(runsAround("BLPOP {k}list 0"));
            assertEquals(1L, waiter.read());
            assertEquals(1L, other.call("RPUSH", "{k}list", "x"));
            for (int i = 1; i < RUN; i++) {
                assertInstanceOf(Long.class, waiter.read());
            }
            assertEquals(List.of("{k}list", "x"), waiter.read());
        }
    }

    @Test
    void aClientThatQuitsInARunLeavesTheSlotFree() {
        try (PlainEngine engine = new PlainEngine()) {
            WireClient leaver = engine.connect();
            WireClient other = engine.connect();
            leaver.sendRaw(runsAround("QUIT k"));
            assertEquals(1L, leaver.read());
            assertEquals(Integer.toString(RUN), other.call("GET", "k"));
        }
    }
}
