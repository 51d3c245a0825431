package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.ServerPair;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** CONFIG GET and SET, held against redis-server. */
class ConfigIT {
    @RegisterExtension
    static final ServerPair SERVERS = new ServerPair();

    /** The directives whose values differ, with that of Rondo. */
    private static final Map<String, String> OTHER_VALUES = Map.of(
            "io-threads", "0",
            "cluster-require-full-coverage", "no");

    @Test
    void everyDirectiveOfRedisHasItsValue() {
        assertSameValues();
    }

    private static void assertSameValues() {
        Map<String, String> expected = byName(SERVERS.model().command("CONFIG", "GET", "*"));
        List.of("port", "dir").forEach(expected::remove);
        List<String> command = new ArrayList<>(List.of("CONFIG", "GET"));
        command.addAll(expected.keySet());
        Map<String, String> actual = byName(SERVERS.candidate().command(command.toArray(String[]::new)));
        expected.putAll(OTHER_VALUES);
        List<String> wrong = expected.keySet().stream()
                .filter(name -> !expected.get(name).equals(actual.get(name)))
                .map(name -> name + ": " + expected.get(name) + ", not " + actual.get(name))
                .toList();
        assertEquals(List.of(), wrong);
    }

    /** Servers answer in an order of their own. */
    private static Map<String, String> byName(Reply reply) {
        Map<String, String> values = new TreeMap<>();
        for (int i = 0; i < reply.items().size(); i += 2) {
            values.put(reply.items().get(i).asText(), reply.items().get(i + 1).asText());
        }
        return values;
    }

    /** Names and values, separated by strokes. */
    @Test
    void everyWishHasTheSameAnswer() {
        for (String wish : """
                save|
                save|900
                save|900  1
                save|900 1 x
                appendonly|no
                appendonly|perhaps
                stop-writes-on-bgsave-error|no
                TIMEOUT|7|timeout|8
                timeout|7|TIMEOUT|8
                timeout|7|nosuch|1
                timeout|x|nosuch|1
                nosuch|1|databases|2
                databases|2|nosuch|1
                timeout|9|hz|often
                timeout|05
                timeout|+5
                timeout|5\s
                timeout|-1
                timeout|99999999999999999999
                timeout|
                hash-max-ziplist-value|1|hash-max-listpack-value|2
                hash-max-listpack-entries|-1
                hash-max-listpack-value|-1
                slave-read-only|x
                slave-read-only|yes
                min-slaves-to-write|0
                hz|1000
                hz|0
                hz|10
                maxmemory|1.5gb
                maxmemory|10%
                maxmemory|100mb
                maxmemory|
                maxmemory-clients|x
                client-output-buffer-limit|normal 0 0
                client-output-buffer-limit| normal 0 0 0
                client-output-buffer-limit|master 0 0 0
                client-output-buffer-limit|slave 1mb 1kb 5
                appendfsync|sometimes
                appendfsync|always
                appendfilename|x
                dbfilename|x
                dir|/tmp
                rdbchecksum|no
                oom-score-adj-values|1 2
                latency-tracking-info-percentiles|101
                latency-tracking-info-percentiles|
                active-expire-effort|11
                repl-backlog-size|0
                repl-backlog-size|2mb
                shutdown-on-sigterm|x
                shutdown-on-sigterm|NOW nosave default
                shutdown-on-sigterm|save nosave
                shutdown-on-sigterm|default
                enable-debug-command|yes
                replicaof|no one
                unixsocketperm|700
                """.lines().toList()) {
            String[] command = ("CONFIG|SET|" + wish).split("\\|", -1);
            assertEquals(SERVERS.model().command(command), SERVERS.candidate().command(command), wish);
        }
        assertSameValues();
    }

    @Test
    void namesAndPatternsAreAnsweredAlike() {
        for (String asked : List.of(
                "TIMEOUT timeout",
                "MaxMemory maxmemory*",
                "*slave*",
                "*-z[i-k]plist-*",
                "hash-max-??????????entries",
                "max\\memory",
                "nosuch*",
                "use-exit-on-panic",
                "user")) {
            String[] command = ("CONFIG GET " + asked).split(" ", -1);
            assertEquals(
                    byName(SERVERS.model().command(command)),
                    byName(SERVERS.candidate().command(command)),
                    asked);
        }
    }
}
