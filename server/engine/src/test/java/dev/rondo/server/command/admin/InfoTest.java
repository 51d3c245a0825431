package dev.rondo.server.command.admin;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.InfoSections;
import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads INFO as monitoring agents do. */
class InfoTest {
    private PlainEngine engine;
    private WireClient client;

    @BeforeEach
    void start() {
        engine = new PlainEngine();
        client = engine.connect();
    }

    @AfterEach
    void stop() {
        engine.close();
    }

    private Map<String, Map<String, String>> info(String... sections) {
        return InfoSections.of(client, sections);
    }

    @Test
    void theDefaultSectionsComeInRedisOrder() {
        assertEquals(
                List.of(
                        "Server",
                        "Clients",
                        "Memory",
                        "Persistence",
                        "Stats",
                        "Replication",
                        "CPU",
                        "Modules",
                        "Errorstats",
                        "Cluster",
                        "Keyspace"),
                List.copyOf(info().keySet()));
    }

    @Test
    void sectionsCanBeChosen() {
        assertEquals(
                List.of("Server", "CPU"),
                List.copyOf(info("cpu", "SERVER", "nope").keySet()));
        assertTrue(info("everything").containsKey("Commandstats"));
        assertTrue(info("everything").containsKey("Modules"));
        assertTrue(info("all").containsKey("Commandstats"));
        assertFalse(info("all").containsKey("Modules"));
        assertEquals(info().keySet(), info("default").keySet());
        assertEquals("", client.call("INFO", "nope"));
    }

    @Test
    void expiredFieldsAreCounted() {
        client.call("HSETEX", "h", "PX", "1", "FIELDS", "2", "a", "1", "b", "2");
        await().until(() -> Objects.equals(0L, client.call("HLEN", "h")));
        assertEquals("2", info("stats").get("Stats").get("expired_subkeys"));
    }

    @Test
    void memoryFiguresAddUpAndFollowAPurge() {
        client.call("EVAL", "for i = 1, 400 do redis.call('SET', i, ARGV[1]) end", "0", "x".repeat(4000));
        client.call("EVAL", "for i = 1, 400, 2 do redis.call('DEL', i) end", "0");
        Map<String, String> memory = info("memory").get("Memory");
        assertEquals(
                Long.parseLong(memory.get("used_memory_rss")),
                Stream.of("used_memory", "allocator_frag_bytes", "allocator_rss_bytes", "rss_overhead_bytes")
                        .map(memory::get)
                        .mapToLong(Long::parseLong)
                        .sum());
        assertTrue(memoryFigure("allocator_frag_bytes") > 200 * 4000);
        assertEquals(
                memoryFigure("slab_record_bytes") / 200.0,
                (Long) requireNonNull(client.call("MEMORY", "USAGE", "2")),
                32);

        client.call("MEMORY", "PURGE");
        await().until(() -> memoryFigure("allocator_frag_bytes") < 100_000 && memoryFigure("allocator_rss_bytes") == 0);
        assertTrue(Long.parseLong(info("stats").get("Stats").get("active_defrag_hits")) > 0);

        client.call("FLUSHALL");
        client.call("MEMORY", "PURGE");
        await().until(() -> memoryFigure("slab_total_bytes") == 0);
    }

    private long memoryFigure(String name) {
        return Long.parseLong(info("memory").get("Memory").get(name));
    }

    @Test
    void commandsAndErrorsAreCounted() {
        client.call("SET", "n", "x");
        client.call("INCR", "n");
        client.call("GET");
        client.call("NOSUCHCOMMAND");
        client.call("CONFIG", "GET", "hz");
        Map<String, Map<String, String>> info = info("commandstats", "errorstats");
        Map<String, String> commands = info.get("Commandstats");
        assertTrue(commands.get("cmdstat_set").startsWith("calls=1,usec="), commands::toString);
        assertTrue(commands.get("cmdstat_incr").endsWith("rejected_calls=0,failed_calls=1"), commands::toString);
        assertTrue(commands.get("cmdstat_get").startsWith("calls=0,usec=0,usec_per_call=0.00,rejected_calls=1"));
        assertTrue(commands.containsKey("cmdstat_config|get"));
        assertEquals("count=3", info.get("Errorstats").get("errorstat_ERR"));
    }

    @Test
    void theSpeedOfCommandsIsMeasured() {
        await().until(() -> {
            for (int i = 0; i < 50; i++) {
                client.call("PING");
            }
            return Long.parseLong(info("stats").get("Stats").get("instantaneous_ops_per_sec")) > 10;
        });
    }

    private String calls(String command) {
        String line = info("commandstats").get("Commandstats").getOrDefault("cmdstat_" + command, "");
        return line.replaceFirst(",usec=.*?,usec_per_call=[^,]*", "");
    }

    @Test
    void eachErrorOfATransactionIsCounted() {
        client.call("MULTI");
        client.call("SET", "k", "x");
        client.call("INCR", "k");
        client.call("LPUSH", "k", "x");
        client.call("EXEC");
        assertEquals(
                Map.of("errorstat_ERR", "count=1", "errorstat_WRONGTYPE", "count=1"),
                info("errorstats").get("Errorstats"));
        assertEquals("calls=1,rejected_calls=0,failed_calls=1", calls("lpush"));
        assertEquals("calls=1,rejected_calls=0,failed_calls=0", calls("exec"));
        client.call("MULTI");
        client.call("SET", "k");
        client.call("EXEC");
        assertEquals("calls=2,rejected_calls=0,failed_calls=1", calls("exec"));
        assertEquals("count=1", info("errorstats").get("Errorstats").get("errorstat_EXECABORT"));
    }

    @Test
    void commandsThatWaitAreCountedWhenTheyAreAnswered() {
        WireClient waiting = engine.connect();
        String id = waiting.call("CLIENT", "ID").toString();
        waiting.send("BLPOP", "k", "0");
        await().until(() -> number("clients", "blocked_clients") == 1);
        assertEquals("", calls("blpop"));
        client.call("RPUSH", "k", "a");
        waiting.read();
        assertEquals("calls=1,rejected_calls=0,failed_calls=0", calls("blpop"));
        waiting.send("BLPOP", "k", "0");
        await().until(() -> number("clients", "blocked_clients") == 1);
        client.call("CLIENT", "UNBLOCK", id, "ERROR");
        waiting.read();
        assertEquals("calls=2,rejected_calls=0,failed_calls=1", calls("blpop"));
        assertEquals("count=1", info("errorstats").get("Errorstats").get("errorstat_UNBLOCKED"));
        waiting.send("BLPOP", "k", "0");
        await().until(() -> number("clients", "blocked_clients") == 1);
        client.call("ACL", "SETUSER", "default", "-blpop");
        client.call("RPUSH", "k", "a");
        waiting.read();
        assertEquals("calls=2,rejected_calls=1,failed_calls=1", calls("blpop"));
    }

    private String field(String section, String name) {
        return info(section).values().iterator().next().get(name);
    }

    private long number(String section, String name) {
        return Long.parseLong(field(section, name));
    }

    @Test
    void clientsThatWaitAreCountedWithTheirKeys() {
        client.call("XGROUP", "CREATE", "s", "g", "$", "MKSTREAM");
        engine.connect().send("BLPOP", "a", "b", "0");
        engine.connect().send("BLPOP", "b", "100");
        engine.connect().send("XREADGROUP", "GROUP", "g", "c", "BLOCK", "0", "STREAMS", "s", ">");
        await().until(() -> number("clients", "blocked_clients") == 3);
        assertEquals("3", field("clients", "total_blocking_keys"));
        assertEquals("1", field("clients", "total_blocking_keys_on_nokey"));
        assertEquals("1", field("clients", "clients_in_timeout_table"));
    }

    @Test
    void clientsThatArePausedCountAsBlocked() {
        client.call("CLIENT", "PAUSE", "100000", "WRITE");
        WireClient paused = engine.connect();
        paused.send("SET", "k", "v");
        await().until(() -> number("clients", "blocked_clients") == 1);
        assertTrue(((String) client.call("CLIENT", "LIST")).contains(" flags=b "));
        client.call("CLIENT", "UNPAUSE");
        assertEquals("OK", paused.read());
        assertEquals("0", field("clients", "blocked_clients"));
    }

    @Test
    void theWorkOfEventLoopsIsMeasured() {
        long cycles = number("stats", "eventloop_cycles");
        long busy = number("stats", "eventloop_duration_sum");
        long commands = number("stats", "eventloop_duration_cmd_sum");
        for (int i = 0; i < 1_000; i++) {
            client.call("PING");
        }
        assertTrue(number("stats", "eventloop_cycles") >= cycles + 1_000);
        // INFO takes time too, so the readings of the loops must enclose those of the commands.
        long inCommands = number("stats", "eventloop_duration_cmd_sum") - commands;
        assertTrue(inCommands > 0);
        assertTrue(number("stats", "eventloop_duration_sum") - busy >= inCommands);
        await().until(() -> {
            client.call("PING");
            return number("stats", "instantaneous_eventloop_cycles_per_sec") > 0
                    && number("stats", "instantaneous_eventloop_duration_usec") > 0;
        });
    }

    @Test
    void whatRedisWouldFreeInTheBackgroundIsCounted() {
        for (int i = 0; i < 65; i++) {
            client.call("SADD", "large", "member " + i);
            client.call("SADD", "deleted", "member " + i);
            client.call("SADD", "packed", Integer.toString(i));
        }
        client.call("CONFIG", "SET", "set-max-listpack-entries", "64");
        client.call("SADD", "large", "one more");
        client.call("SADD", "deleted", "one more");
        client.call("UNLINK", "large", "packed");
        client.call("DEL", "deleted");
        assertEquals("1", field("memory", "lazyfreed_objects"));
        client.call("MSET", "a", "1", "b", "1");
        client.call("FLUSHALL", "ASYNC");
        assertEquals("3", field("memory", "lazyfreed_objects"));
        await().until(() -> memoryFigure("lazyfree_pending_objects") == 0);
    }
}
