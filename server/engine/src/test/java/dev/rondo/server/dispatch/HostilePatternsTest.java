package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Patterns that would keep a backtracking matcher busy for minutes get their answer, or an error. */
class HostilePatternsTest {
    private static final String NAME = "a".repeat(400_000);
    private static final String MATCHING = "*" + "a".repeat(200_000);
    private static final String ALMOST_MATCHING = MATCHING + "b";

    private static PlainEngine engine;

    private final WireClient client = engine.connect();

    @BeforeAll
    static void start() {
        engine = new PlainEngine();
        WireClient client = engine.connect();
        client.call("SADD", "set", NAME);
        client.call("HSET", "hash", NAME, "1");
        client.call("ZADD", "zset", "1", NAME);
        client.call("SET", NAME, "1");
        client.call("SUBSCRIBE", NAME + "a");
    }

    @AfterAll
    static void stop() {
        engine.close();
    }

    private String call(String request, String pattern) {
        return String.valueOf(client.call(request.replace("%", pattern).split(" ")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SSCAN set 0 MATCH %",
                "HSCAN hash 0 MATCH %",
                "ZSCAN zset 0 MATCH %",
                "SCAN 0 COUNT 1000 MATCH %",
                "KEYS %",
                "PUBSUB CHANNELS %"
            })
    void aLongSuffixIsMatched(String request) {
        assertEquals(call(request, "nothing"), call(request, ALMOST_MATCHING));
        assertTrue(call(request, MATCHING).contains(NAME));
    }

    @Test
    void aLongSuffixOfASubscriberIsMatched() {
        engine.connect().call("PSUBSCRIBE", ALMOST_MATCHING);

        assertEquals(0L, client.call("PUBLISH", NAME, "message"));
        assertEquals(1L, client.call("PUBLISH", NAME + "b", "message"));
    }

    @Test
    void aLongSuffixOfAUserIsMatched() {
        assertEquals("OK", call("ACL SETUSER user on nopass +@all ~%", ALMOST_MATCHING));
        client.call("AUTH", "user", "any");

        assertTrue(call("EXISTS %", NAME).contains("NOPERM"));
        assertEquals("0", call("EXISTS %", NAME + "b"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SSCAN set 0 MATCH %",
                "SCAN 0 MATCH %",
                "KEYS %",
                "PSUBSCRIBE harmless %",
                "PUBSUB CHANNELS %",
                "PUBSUB SHARDCHANNELS %",
                "CONFIG GET %",
                "COMMAND LIST FILTERBY PATTERN %",
                "FUNCTION LIST LIBRARYNAME %",
                "ACL SETUSER other ~%",
                "ACL SETUSER other &%"
            })
    void aLongPartBetweenStarsIsRefused(String request) {
        assertTrue(call(request, ALMOST_MATCHING + "*").contains("pattern is too complex"));
        assertTrue(call(request, "*" + "a".repeat(1025) + "*").contains("pattern is too complex"));
        assertEquals("PONG", client.call("PING"), "nothing is subscribed");
    }

    @Test
    void aSubscriberWithTooManySearchesForOneMessageIsDisconnected() {
        WireClient modest = engine.connect();
        modest.call("PSUBSCRIBE", "*xy*");
        WireClient greedy = subscribed(IntStream.range(0, 20_000).mapToObj(i -> "*x" + i + "*"));
        String channel = "x".repeat(4_000_000) + "y";

        client.send("PUBLISH", channel, "message");

        assertEquals(1L, client.readPatiently());
        assertEquals(List.of("pmessage", "*xy*", channel, "message"), modest.read());
        assertTrue(greedy.isClosedByServer());
    }

    private static WireClient subscribed(Stream<String> patterns) {
        String[] request = Stream.concat(Stream.of("PSUBSCRIBE"), patterns).toArray(String[]::new);
        WireClient subscriber = engine.connect();
        subscriber.send(request);
        IntStream.range(1, request.length).forEach(i -> subscriber.read());
        return subscriber;
    }
}
