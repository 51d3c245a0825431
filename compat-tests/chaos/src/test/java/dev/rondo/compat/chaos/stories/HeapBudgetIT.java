package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Small requests that need much memory are refused before a single server runs out of heap. */
@Timeout(120)
class HeapBudgetIT {
    static final Reply OOM = Reply.error("OOM command not allowed when used memory > 'maxmemory'.");
    static final int TIMEOUT_MS = 60_000;
    private static final String VALUE = "x".repeat(60_000);

    // One for each test, because the garbage of other tests can lower the limit for the data.
    private final ServerProcess node = RondoNodes.plainWithHeap("128m");
    private final RespConnection client = node.connect(TIMEOUT_MS);

    @BeforeEach
    void storeAValue() {
        client.command("SET", "v", VALUE);
    }

    @AfterEach
    void theHeapHasNotRunOutAndAllReservationsHaveEnded() {
        try (node;
                client) {
            assertFalse(node.output().contains("OutOfMemoryError"), node::tail);
            client.command("FLUSHALL");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> !client.command("SETRANGE", "large", "50000000", "x")
                            .isError());
        }
    }

    /** The words of {@code start}, and then those of {@code repeated} many times. */
    static String[] request(String start, int times, String repeated) {
        return (start + (" " + repeated).repeat(times)).split(" ");
    }

    @Test
    void repliesThatRepeatAValueAreRefused() {
        client.command("HSET", "hash", "f", VALUE);
        client.command("SADD", "set", VALUE);
        client.command("ZADD", "sorted", "1", VALUE);
        client.command(request("RPUSH list", 20_000, "v"));

        assertEquals(OOM, client.command(request("MGET", 20_000, "v")));
        assertEquals(OOM, client.command(request("HMGET hash", 20_000, "f")));
        assertEquals(OOM, client.command("SRANDMEMBER", "set", "-20000"));
        assertEquals(OOM, client.command("ZRANDMEMBER", "sorted", "-20000"));
        assertEquals(OOM, client.command("HRANDFIELD", "hash", "-20000", "WITHVALUES"));
        assertEquals(OOM, client.command("SORT", "list", "BY", "nosort", "GET", "*"));
        assertEquals(
                Collections.nCopies(100, VALUE),
                client.command(request("MGET", 100, "v")).asTexts());
    }

    @Test
    void aScriptGetsTheRefusalOfItsCommand() {
        String script = "local t = {} for i = 1, 7000 do t[i] = 'v' end return redis.pcall('MGET', unpack(t))";
        assertEquals(OOM, client.command("EVAL", script, "0"));
    }

    @Test
    void aScriptWithTooLargeAResultGetsAnError() {
        String script = "local t = {} for i = 1, 20000 do t[i] = ARGV[1] end return t";
        assertTrue(client.command("EVAL", script, "0", VALUE).isError());
    }

    @Test
    void aTransactionWithTooLargeAReplyRunsToItsEnd() {
        client.command("MULTI");
        for (int i = 0; i < 50; i++) {
            client.command(request("MGET", 100, "v"));
        }
        client.command("SET", "last", "1");

        List<Reply> replies = client.command("EXEC").asList();
        assertEquals(100, replies.get(0).asList().size());
        assertEquals(List.of(OOM, Reply.status("OK")), replies.subList(49, 51));
    }

    @Test
    void manyClientsThatDoNotReadShareOneBudget() {
        List<RespConnection> deaf =
                IntStream.range(0, 40).mapToObj(i -> node.connect(TIMEOUT_MS)).toList();
        for (RespConnection each : deaf) {
            each.queue(List.of(request("MGET", 200, "v")));
            each.flush();
        }
        deaf.forEach(each -> each.hasMore(TIMEOUT_MS));
        deaf.forEach(RespConnection::close);
    }

    @Test
    void nothingIsRemovedIfTheReplyHasNoRoom() {
        for (String kind : List.of("RPUSH k|LPOP|LLEN", "SADD k|SPOP|SCARD", "ZADD k 1|ZPOPMIN|ZCARD")) {
            String[] commands = kind.split("\\|");
            for (int i = 0; i < 800; i++) {
                client.command(request(commands[0], 1, i + VALUE));
            }
            assertEquals(OOM, client.command(commands[1], "k", "800"));
            assertEquals(800, client.command(commands[2], "k").asLong());
            client.command("DEL", "k");
        }
        client.command("SETRANGE", "k", "50000000", "x"); // only a script needs a copy of it
        assertEquals(OOM, client.command("EVAL", "return redis.pcall('GETDEL', 'k')", "0"));
        assertEquals(OOM, client.command("EVAL", "return redis.pcall('GETSET', 'k', 'new')", "0"));
        assertEquals(50_000_001, client.command("STRLEN", "k").asLong());
    }

    @Test
    void aStringOfMoreThanHalfTheFreeHeapIsSavedAndRead() {
        client.command("SETRANGE", "k", "50000000", "x");
        assertEquals(Reply.status("OK"), client.command("SAVE"));
        assertFalse(client.command("DUMP", "k").isError());
        assertEquals(50_000_000, client.command("GET", "k").asText().indexOf('x'));
        assertEquals(50_000_000, client.command("GETDEL", "k").asText().indexOf('x'));
    }

    @Test
    void aRequestWithoutRoomIsRefusedAndItsClientStays() {
        client.command("SETRANGE", "k", "50000000", "x");
        client.command("MULTI");
        assertEquals(OOM, client.command("SET", "v", "x".repeat(30_000_000), "EX", "100"));
        assertTrue(client.command("EXEC").toString().startsWith("-EXECABORT"));
        assertEquals(VALUE, client.command("GET", "v").asText());
    }

    @Test
    void resultsThatDoNotFitAreNotStored() {
        client.command(request("RPUSH list", 20_000, "v"));
        for (int i = 0; i < 900; i++) {
            client.command("ZADD", "sorted", "1", i + VALUE);
        }
        client.command("SET", "target", "old");

        assertEquals(OOM, client.command("SORT", "list", "BY", "nosort", "GET", "*", "STORE", "target"));
        assertEquals(OOM, client.command("ZRANGESTORE", "target", "sorted", "0", "-1"));
        assertEquals(OOM, client.command("ZUNIONSTORE", "target", "1", "sorted"));
        assertEquals(OOM, client.command("COPY", "sorted", "target", "REPLACE"));
        assertEquals("old", client.command("GET", "target").asText());
    }

    @Test
    void aPayloadThatExpandsTooMuchIsNotRestored() {
        client.command("SETRANGE", "k", "20000000", "x");
        String payload = client.command("DUMP", "k").asText();
        client.command("SETRANGE", "other", "50000000", "x");

        assertEquals(OOM, client.command("RESTORE", "restored", "0", payload));
    }

    @Test
    void workingMemoryCountsToo() {
        client.command("SETRANGE", "k", "45000", "x");
        assertEquals(OOM, client.command("LCS", "k", "k"));
        byte[] noise = new byte[1_000_000];
        new Random(1).nextBytes(noise);
        for (int i = 0; i < 50; i++) {
            client.command("APPEND", "k", new String(noise, StandardCharsets.ISO_8859_1));
        }
        assertEquals(OOM, client.command("DUMP", "k"));
    }

    /**
     * The data leaves 22 MB, and scripts could otherwise have 33 MB. A script is measured every 5 MB, so this one takes
     * 30.
     */
    @Test
    void aScriptGetsOnlyTheMemoryThatTheDataLeaves() {
        for (int i = 0; i < 1020; i++) {
            assertEquals(Reply.status("OK"), client.command("SET", "k" + i, VALUE));
        }
        String hoard = "local t = {} for i = 1, 500 do t[i] = ARGV[1] .. i end return #t";
        String reply = client.command("EVAL", hoard, "0", VALUE).toString();
        assertTrue(reply.contains("not enough memory"), reply);
        String effects = "while true do redis.call('EXPIRE', 'k0', 1000) end";
        assertTrue(client.command("EVAL", effects, "0").toString().startsWith("-OOM"));
    }

    @Test
    void manyModestWritesOfATransactionAddUp() {
        client.command("MULTI");
        for (int i = 0; i < 300; i++) {
            client.command("SETRANGE", "k" + i, "900000", "x");
        }
        assertEquals(OOM, client.command("EXEC").asList().get(299));
    }
}
