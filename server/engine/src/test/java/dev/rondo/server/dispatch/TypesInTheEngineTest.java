package dev.rondo.server.dispatch;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.WireClient.Err;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Where the commands of data types meet transactions, scripts, events and directives. */
class TypesInTheEngineTest {
    @AutoClose
    private final PlainEngine engine = PlainEngine.shadowed();

    private final WireClient client = engine.connect();

    private Object call(String line) {
        return client.call(line.split(" "));
    }

    @Test
    void scriptsAndTransactionsCompareToo() {
        client.call("SET", "k", "1");
        String script =
                "return {redis.call('SET', KEYS[1], '2', 'IFEQ', '0')," + " redis.call('DELEX', KEYS[1], 'IFEQ', '1')}";
        assertEquals(Arrays.asList(null, 1L), client.call("EVAL", script, "1", "k"));
        client.call("MULTI");
        client.call("SET", "k", "1", "IFNE", "0");
        client.call("SET", "k", "2", "IFEQ", "0");
        client.call("DELIFEQ", "k", "1");
        assertEquals(Arrays.asList("OK", null, 1L), client.call("EXEC"));
        String statistics = (String) client.call("INFO", "commandstats");
        assertTrue(statistics.contains("cmdstat_delex:calls=1"), statistics);
        assertTrue(statistics.contains("cmdstat_delifeq:calls=1"), statistics);
    }

    /** A change of the value that failed its condition is no change for clients that watch the key. */
    @Test
    void onlyConditionsThatHoldCauseEventsAndTouchWatchedKeys() {
        call("CONFIG SET notify-keyspace-events EA");
        WireClient watcher = engine.connect();
        WireClient listener = engine.connect();
        client.call("SET", "k", "1");
        listener.call("PSUBSCRIBE", "__keyevent@0__:*");
        watcher.call("WATCH", "k");
        client.call("SET", "k", "2", "IFEQ", "0");
        client.call("DELEX", "k", "IFEQ", "0");
        client.call("DELIFEQ", "k", "0");
        watcher.call("MULTI");
        assertEquals(List.of(), watcher.call("EXEC"));

        watcher.call("WATCH", "k");
        client.call("SET", "k", "2", "IFEQ", "1");
        client.call("DELEX", "k", "IFEQ", "2");
        watcher.call("MULTI");
        assertNull(watcher.call("EXEC"));
        assertEquals(List.of("pmessage", "__keyevent@0__:*", "__keyevent@0__:set", "k"), listener.read());
        assertEquals(List.of("pmessage", "__keyevent@0__:*", "__keyevent@0__:del", "k"), listener.read());
    }

    @Test
    void theDirectiveSaysWhenAStringBecomesDense() {
        String[] many = Stream.concat(
                        Stream.of("PFADD", "h"), IntStream.range(0, 100).mapToObj(Integer::toString))
                .toArray(String[]::new);
        client.call(many);
        assertEquals("sparse", call("PFDEBUG ENCODING h"));
        assertEquals("OK", call("CONFIG SET hll-sparse-max-bytes 100"));
        assertEquals(1L, call("PFADD h more"));
        assertEquals("dense", call("PFDEBUG ENCODING h"));
        assertEquals(12304L, call("STRLEN h"));
        assertEquals(101L, call("PFCOUNT h"));
        call("PFMERGE m h");
        assertEquals("dense", call("PFDEBUG ENCODING m"));
    }

    @Test
    void anotherFormOfTheSameIsNoChangeForWatchers() {
        call("PFADD h a");
        call("WATCH h");
        assertEquals(1L, call("PFDEBUG TODENSE h"));
        call("MULTI");
        assertEquals(List.of(), call("EXEC"));
    }

    @Test
    void everyKeyThatIsWrittenIsLockedAndRouted() {
        call("GEOADD Sicily 13.361389 38.115556 Palermo 15.087269 37.502669 Catania");
        assertEquals(
                List.of("Sicily", "a", "b"), call("COMMAND GETKEYS GEORADIUS Sicily 15 37 200 km STORE a STOREDIST b"));
        assertEquals(List.of("Sicily", "a"), call("COMMAND GETKEYS GEORADIUS Sicily 15 37 200 km STORE a STORE b"));
        assertEquals(2L, call("GEORADIUS Sicily 15 37 200 km STORE a STORE b"));
        assertEquals(0L, call("EXISTS a"));
        assertEquals(2L, call("ZCARD b"));
    }

    @Test
    void limitsDecideTheFormsOfWhatIsWrittenLater() {
        call("CONFIG SET hash-max-listpack-entries 2 set-max-listpack-entries 2 set-max-intset-entries 2");
        call("HSET h a 1 b 2");
        call("SADD s a b");
        call("SADD i 1 2");
        assertEquals(List.of("listpack", "listpack", "intset"), encodings());
        call("HSET h c 3");
        call("SADD s c");
        call("SADD i 3");
        assertEquals(List.of("hashtable", "hashtable", "hashtable"), encodings());
        call("HDEL h c");
        call("COPY s i REPLACE");
        assertEquals(List.of("hashtable", "hashtable", "hashtable"), encodings());
    }

    private List<Object> encodings() {
        return List.of(call("OBJECT ENCODING h"), call("OBJECT ENCODING s"), call("OBJECT ENCODING i"));
    }

    @Test
    void memoryUsageGrowsWithTheCollection() {
        call("SADD s a");
        long small = (long) call("MEMORY USAGE s");
        assertEquals(
                5000L,
                call("SADD t" + IntStream.range(0, 5000).mapToObj(i -> " m" + i).collect(joining())));
        long large = (long) call("MEMORY USAGE t");
        assertTrue(small > 50 && small < 300, "is " + small);
        assertTrue(large > 5000 * 30 && large < 5000 * 120, "is " + large);
    }

    @Test
    void aClientGoesOnAfterACountThatIsTooLarge() {
        call("SADD s a");
        assertEquals(new Err("ERR value is out of range"), call("SRANDMEMBER s -60000000"));
        assertEquals("PONG", call("PING"));
    }

    @Test
    void settingAFieldTakesItsTimeAwayAndCountingDoesNot() {
        call("HSET h a 1 b 2 c 3");
        long atMs = 4102444800000L;
        call("HPEXPIREAT h " + atMs + " FIELDS 3 a b c");
        call("HSET h a 5");
        call("HINCRBY h b 5");
        call("HINCRBYFLOAT h c 0.5");
        assertEquals(List.of(-1L, atMs, atMs), call("HPEXPIRETIME h FIELDS 3 a b c"));
        call("COPY h copy");
        assertEquals(List.of(-1L, atMs, atMs), call("HPEXPIRETIME copy FIELDS 3 a b c"));
        call("RENAME copy other");
        assertEquals(List.of(-1L, atMs, atMs), call("HPEXPIRETIME other FIELDS 3 a b c"));
        call("HDEL h b");
        call("HSET h b 1");
        assertEquals(List.of(-1L), call("HTTL h FIELDS 1 b"));
    }
}
