package dev.rondo.server.dispatch;

import static dev.rondo.server.dispatch.LargeClaims.assertRefused;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.ForwardingCommitMode;
import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.WireClient.Err;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Effects that are larger than their requests, under a small limit. In the commands, "@" stands for a long name, and
 * "#" for each number from 1 to 50.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LargeEffectsTest {
    private static final int MAX_BYTES = 20_000;
    private static final int COUNT = 50;
    private static final String PENDING =
            "XGROUP CREATE s g 0 MKSTREAM; XADD s # f v; XCLAIM s g @ 0 # FORCE RETRYCOUNT # LASTID #";

    private final AtomicLong nowMs = new AtomicLong(1_700_000_000_000L);
    private final AtomicLong largestBytes = new AtomicLong();
    private final PlainEngine engine =
            PlainEngine.shadowed(nowMs::get, inner -> new Limited(inner, largestBytes), "enable-debug-command", "yes");
    private final WireClient client = engine.connect();

    private record Limited(CommitMode inner, AtomicLong largestBytes) implements ForwardingCommitMode {
        @Override
        public long maxRequestBytes() {
            return MAX_BYTES;
        }

        @Override
        public CommitPath path() {
            return (effects, atMs) -> {
                largestBytes.accumulateAndGet(effects.sizeBytes(), Math::max);
                inner.path().commit(effects, atMs);
            };
        }
    }

    @BeforeEach
    void reset() {
        prepare("FLUSHALL; CONFIG RESETSTAT; DEBUG SET-ACTIVE-EXPIRE 0");
        largestBytes.set(0);
    }

    @AfterEach
    void noCommitWasTooLarge() {
        assertTrue(largestBytes.get() <= 2 * MAX_BYTES, largestBytes::toString);
    }

    @AfterAll
    void close() {
        engine.close();
    }

    private static String each(String text, String separator) {
        return IntStream.rangeClosed(1, text.contains("#") ? COUNT : 1)
                .mapToObj(i -> text.replace("#", Integer.toString(i)))
                .collect(Collectors.joining(separator));
    }

    /** Repeats each word with "#". A comma keeps words together. */
    private static String[] words(String command) {
        return List.of(command.trim().split(" ")).stream()
                .map(word -> each(word, " ").replace("@", "x".repeat(1000)))
                .collect(Collectors.joining(" "))
                .split("[ ,]");
    }

    private Object run(String command) {
        return client.call(words(command));
    }

    /** Repeats each command with "#". */
    private void prepare(String commands) {
        for (String pattern : commands.split(";")) {
            for (String command : each(pattern, ";").split(";")) {
                Object reply = run(command);
                assertFalse(reply instanceof Err, command + ": " + reply);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                PENDING + "| XAUTOCLAIM s g new@ 0 0",
                PENDING + "| XCLAIM s g new@ 0 # LASTID 99",
                PENDING + "| XCLAIM s g @@@@ 0 1 1 1 1 1 1 1 1 1 1 1 1",
                PENDING + "| XREADGROUP GROUP g @ STREAMS s 0",
                PENDING + "| XREADGROUP GROUP g new@ CLAIM 0 STREAMS s >",
                PENDING + "; XADD t 1 f v; XGROUP CREATE t g 0 | XREADGROUP GROUP g @ STREAMS t s > 0",
                "XADD s 1 f v; XGROUP CREATE s @# 0; XCLAIM s @# c 0 1 FORCE | XDELEX s DELREF IDS 1 1",
                "XADD s 1 f v; XGROUP CREATE s @# 0; XCLAIM s @# c 0 1 FORCE | XACKDEL s @1 DELREF IDS 1 1",
                "SADD s @# | SPOP s 49",
                "RPUSH l @#; SET s old | SORT l ALPHA STORE s",
                "RPUSH l 1 #; SET v1 @ | SORT l GET v* STORE s",
                "HSETEX @ EX # FIELDS 1 # v | HSETEX @ KEEPTTL FIELDS 50 #,w"
            })
    void aCommandWithTooLargeEffectsChangesNothing(String data, String command) {
        prepare(data);
        Object digest = run("DEBUG DIGEST");
        Object dump = run("DUMP s");
        largestBytes.set(0);

        assertRefused("a command", run(command));
        assertEquals(0, largestBytes.get());
        assertEquals(digest, run("DEBUG DIGEST"));
        assertEquals(dump, run("DUMP s"));
        assertTrue(run("INFO stats").toString().contains("rejected_large_effects:1\r"));
    }

    @Test
    void entriesThatShareAnEffectCountItsNamesOnce() {
        prepare("XGROUP CREATE s g 0 MKSTREAM; XADD s # f v");
        prepare("XREADGROUP GROUP g @ STREAMS s >; XREADGROUP GROUP g @ STREAMS s 0; XAUTOCLAIM s g new@ 0 0");
        assertEquals(COUNT, ((List<?>) run("XCLAIM s g @ 0 # JUSTID")).size());
    }

    @Test
    void aBlockedClientIsRefusedToo() {
        prepare(PENDING);
        WireClient blocked = engine.connect();
        blocked.send(words("XREADGROUP GROUP g new@ BLOCK 0 CLAIM 60000 STREAMS s >"));
        await().until(() -> run("INFO clients").toString().contains("blocked_clients:1"));
        nowMs.addAndGet(60_000);
        prepare("XADD s 99 f v");
        assertRefused("a command", blocked.read());
    }

    @Test
    void theCommandsOfATransactionShareTheLimit() {
        prepare("SADD s @#; MULTI" + "; SPOP s".repeat(COUNT));
        List<?> replies = (List<?>) run("EXEC");
        assertRefused("a transaction", replies.get(COUNT - 1));
        assertEquals(replies.stream().filter(Err.class::isInstance).count(), run("SCARD s"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'SPOP', 's'", "'INCRBYFLOAT', i, '1e1000'", "'SET', i, string.rep('x', 1000)"})
    void theCommandsOfAScriptShareTheLimit(String call) {
        prepare("SADD s @#");
        assertRefused("a script", client.call("EVAL", "for i = 1, 50 do redis.call(" + call + ") end", "0"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"HSETEX h PX 1 FIELDS 1 @# v", "HSETEX {t}@# PX 1 FIELDS 1 f v", "SET {t}@# v PX 1"})
    void activeExpiryRemovesLongNamesInSteps(String data) {
        prepare(data);
        nowMs.addAndGet(10);
        prepare("DEBUG SET-ACTIVE-EXPIRE 1");
        await().until(() -> run("DBSIZE").equals(0L));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "HSETEX h PX 1 FIELDS 1 @# v | HGETALL h | []",
                "HSETEX h PX 1 FIELDS 1 @# v | HSET h @50 w | 1",
                "SET @# v PX 1 | EXISTS @# | 0",
                "SET {t}@# v PX 1 | SCAN 0 COUNT 1000 | [0, []]",
                "SET {t}@# v PX 1 | RANDOMKEY | null",
                "SET @# v PX 1; RPUSH l # | SORT l BY @* STORE @50 | 50",
                "SADD @# v; PEXPIRE @# 1 | SUNIONSTORE s @1 @2 @3 @4 @5 @6 @7 @8 | 0"
            })
    void aCommandSeesNothingThatHasExpiredEvenIfItCannotRemoveAll(String data, String command, String reply) {
        prepare(data);
        nowMs.addAndGet(10);
        assertEquals(reply, String.valueOf(run(command)));
    }
}
