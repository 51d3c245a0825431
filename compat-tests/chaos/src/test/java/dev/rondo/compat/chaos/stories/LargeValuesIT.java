package dev.rondo.compat.chaos.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Large values of every type are copied while clients change them. Closing the cluster compares all copies. */
class LargeValuesIT {
    private static final String TAG = "{large}";
    private static final List<String> TYPES = List.of("string", "list", "set", "hash", "zset", "stream");

    /** Adds the elements from ARGV[1] to ARGV[2] to a value of each type. */
    private static final String ADD = """
            for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do
              local element = string.rep('x', 500) .. i
              redis.call('APPEND', KEYS[1], element)
              redis.call('RPUSH', KEYS[2], element)
              redis.call('SADD', KEYS[3], element)
              redis.call('HSET', KEYS[4], i, element)
              redis.call('ZADD', KEYS[5], i % 7, element)
              redis.call('XADD', KEYS[6], '*', 'field', element)
            end
            """;

    private static final int ELEMENTS = 4000;

    @Test
    void copiesOfLargeValuesThatChangeAreEqual() {
        try (RondoCluster cluster = RondoCluster.start(2, "--replicas", "0", "--copy-rate", "8mb")) {
            ServerProcess primary = cluster.primaryOf(TAG);
            try (RespConnection client = primary.connect()) {
                add(client, 1, ELEMENTS);
                run(client, "XGROUP CREATE {large}stream group 0");
                run(client, "CONFIG SET replicas 1");
                int[] next = {ELEMENTS};
                Awaitility.await()
                        .pollInSameThread()
                        .pollInterval(Duration.ofMillis(10))
                        .atMost(Duration.ofSeconds(60))
                        .until(() -> {
                            change(client, ++next[0]);
                            return figure(primary, "sync_large_values") >= TYPES.size()
                                    && figure(primary, "cluster_slots_incomplete") == 0;
                        });
                assertTrue(figure(primary, "sync_large_values") <= 2L * TYPES.size());
                assertEquals(0, figure(primary, "sync_failed_slots"));
                assertEquals(0, figure(primary, "sync_partial_slots"), "no copy was found to be wrong");
                assertEquals(Reply.integer(1), client.command("WAIT", "1", "10000"));
                try (RespConnection reader =
                        cluster.node(cluster.node(0) == primary ? 1 : 0).connect()) {
                    run(reader, "READONLY");
                    for (String read :
                            List.of("STRLEN {large}string", "LRANGE {large}list -9 -1", "HLEN {large}hash")) {
                        assertEquals(run(client, read), run(reader, read), read);
                    }
                }
            }
        }
    }

    private static void change(RespConnection client, int number) {
        add(client, number, number);
        run(client, "SETRANGE {large}string " + number + " changed");
        run(client, "LPOP {large}list");
        run(client, "SPOP {large}set");
        run(client, "HINCRBY {large}hash counter 3");
        run(client, "ZPOPMIN {large}zset");
        run(client, "XREADGROUP GROUP group consumer COUNT 2 STREAMS {large}stream >");
    }

    private static void add(RespConnection client, int from, int to) {
        List<String> words = new ArrayList<>(List.of("EVAL", ADD, Integer.toString(TYPES.size())));
        TYPES.forEach(type -> words.add(TAG + type));
        words.addAll(List.of(Integer.toString(from), Integer.toString(to)));
        Reply reply = client.command(words.toArray(String[]::new));
        assertFalse(reply.isError(), reply::toString);
    }

    private static Reply run(RespConnection client, String command) {
        Reply reply = client.command(command.split(" ", -1));
        assertFalse(reply.isError(), () -> command + ": " + reply);
        return reply;
    }

    private static long figure(ServerProcess node, String name) {
        Matcher field =
                Pattern.compile(name + ":(\\d+)").matcher(node.ask("INFO").asText());
        assertTrue(field.find(), name);
        return Long.parseLong(field.group(1));
    }
}
