package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests are refused if their work would be their own size times the size of a value. */
@Tag("slow")
class MultipliedWorkTest {
    private static final int MANY = 50_000;

    private static PlainEngine engine;
    private static WireClient client;

    @BeforeAll
    static void start() {
        engine = new PlainEngine();
        client = engine.connect();
        String members = IntStream.range(0, MANY).mapToObj(i -> " " + i).collect(Collectors.joining());
        call("SADD set" + members);
        call("PFADD sketch" + members);
        call("SETRANGE string 1000000 x");
    }

    @AfterAll
    static void stop() {
        engine.close();
    }

    private static Object call(String request) {
        return client.call(request.split(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "SUNIONSTORE target, set",
        "SDIFFSTORE target, set",
        "ZUNIONSTORE target %d, set",
        "ZINTERCARD %d, set",
        "BITOP XOR target, string",
        "PFCOUNT, sketch",
        "PFMERGE target, sketch"
    })
    void aLargeKeyCanBeNamedSeveralTimesButNotWithoutEnd(String command, String key) {
        assertRefused(command.formatted(MANY) + (" " + key).repeat(MANY));
        assertFalse(call(command.formatted(12) + (" " + key).repeat(12)) instanceof WireClient.Err);
    }

    @ParameterizedTest
    @ValueSource(strings = {"BY", "GET"})
    void sortRefusesAHugePatternForManyElements(String option) {
        assertRefused("SORT set STORE target " + option + " *" + "x".repeat(1_000_000));
    }

    @ParameterizedTest
    @CsvSource({
        "COMMAND DOCS, client",
        "COMMAND INFO, client",
        "LATENCY HISTOGRAM, client",
        "CLIENT LIST ID, %d",
        "CONFIG GET, *a*"
    })
    void aDescriptionCanBeAskedForSeveralTimesButNotWithoutEnd(String command, String name) {
        String argument = " " + name.formatted(call("CLIENT ID"));
        assertRefused(command + argument.repeat(2000));
        assertFalse(call(command + argument.repeat(12)) instanceof WireClient.Err);
    }

    /** Comparing them would take minutes, much longer than the client waits. */
    @ParameterizedTest
    @ValueSource(strings = {" ~key", " &channel", " >password", " +select|"})
    void manyRulesAreNotComparedWithEachOther(String rule) {
        String rules = IntStream.range(0, 2 * MANY).mapToObj(i -> rule + i).collect(Collectors.joining());
        assertEquals("OK", call("ACL SETUSER many" + rules));
        assertEquals(1L, call("ACL DELUSER many"));
    }

    private static void assertRefused(String request) {
        call("DEL target");
        assertTrue(String.valueOf(call(request)).contains("ERR too much work"));
        assertEquals(0L, call("EXISTS target"));
    }
}
