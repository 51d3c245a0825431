package dev.rondo.server.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.WireClient.Err;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A key is checked for each of its uses. A script can pass one and the same array for several arguments. */
class KeyPermissionsTest {
    /** Runs ARGV as a command, with one Lua string for all equal words. */
    private static final String WITH_SHARED_WORDS = """
            local first = {}
            for i, word in ipairs(ARGV) do
                first[word] = first[word] or word
                ARGV[i] = first[word]
            end
            return redis.call(unpack(ARGV))""";

    private static PlainEngine engine;
    private static WireClient admin;
    private static WireClient user;

    @BeforeAll
    static void start() {
        engine = PlainEngine.shadowed();
        admin = engine.connect();
        admin.call("ACL", "SETUSER", "user", "on", "nopass", "+@all", "%R~ro:*", "%W~wo:*", "~rw:*");
        user = engine.connect();
        assertEquals("OK", user.call("AUTH", "user", ""));
    }

    @AfterAll
    static void stop() {
        engine.close();
    }

    private static String[] inScript(String request) {
        return Stream.concat(Stream.of("EVAL", WITH_SHARED_WORDS, "0"), Stream.of(request.split(" ")))
                .toArray(String[]::new);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SORT ro:z ALPHA LIMIT 0 0 STORE ro:z",
                "SORT ro:z ALPHA STORE rw:z STORE ro:z",
                "SORT wo:z ALPHA STORE wo:z",
                "GEORADIUS ro:z 0 0 1 m STORE rw:z STORE ro:z",
                "GEORADIUSBYMEMBER ro:z a 1 m STOREDIST rw:z STOREDIST ro:z",
                "ZDIFFSTORE ro:z 2 ro:z ro:z",
                "ZRANGESTORE ro:z ro:z 1 0",
                "COPY ro:z ro:z DB 1",
                "XREADGROUP COUNT 1 GROUP streams rw:z STREAMS wo:z >",
                "MIGRATE 127.0.0.1 1  0 1 KEYS ro:z keys rw:z",
                "SET wo:z wo:z GET"
            })
    void everyUseOfAKeyNeedsItsPermission(String request) {
        admin.call("FLUSHALL");
        admin.call("GEOADD", "ro:z", "10", "10", "a");
        Object before = admin.call("DUMP", "ro:z");

        Err direct = assertInstanceOf(Err.class, user.call(request.split(" ")));
        Err scripted = assertInstanceOf(Err.class, user.call(inScript(request)));

        assertTrue(direct.text().startsWith("NOPERM"), direct.text());
        assertTrue(scripted.text().contains("ACL failure in script"), scripted.text());
        assertEquals(before, admin.call("DUMP", "ro:z"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SORT k STORE k", "COPY k k", "ZUNIONSTORE k 1 k"})
    void eachUseOfAKeyHasItsOwnFlags(String request) {
        String question = "COMMAND GETKEYSANDFLAGS " + request;

        assertEquals(admin.call(question.split(" ")), admin.call(inScript(question)));
    }
}
