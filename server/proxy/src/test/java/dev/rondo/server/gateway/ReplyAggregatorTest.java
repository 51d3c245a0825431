package dev.rondo.server.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.Routing.ResponsePolicy;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplyAggregatorTest {
    private static String merge(ReplyAggregator merge, String... replies) {
        return Ascii.string(merge.aggregate(Stream.of(replies).map(Ascii::bytes).toList()));
    }

    @Test
    void repliesOfAllNodesBecomeOne() {
        assertEquals(
                ":7\r\n",
                merge(new ReplyAggregator(ResponsePolicy.AGG_SUM, false, new SplittableRandom(1)), ":3\r\n", ":4\r\n"));
        assertEquals(
                "*3\r\n+a\r\n+b\r\n+c\r\n",
                merge(
                        new ReplyAggregator(ResponsePolicy.DEFAULT, false, new SplittableRandom(1)),
                        "*1\r\n+a\r\n",
                        "*0\r\n",
                        "*2\r\n+b\r\n+c\r\n"));
        assertEquals(
                "*2\r\n:1\r\n:0\r\n",
                merge(
                        new ReplyAggregator(ResponsePolicy.AGG_LOGICAL_OR, false, new SplittableRandom(1)),
                        "*2\r\n:0\r\n:0\r\n",
                        "*2\r\n:1\r\n:0\r\n"));
        assertEquals(
                "$1\r\nx\r\n",
                merge(
                        new ReplyAggregator(ResponsePolicy.RANDOM, false, new SplittableRandom(1)),
                        "$-1\r\n",
                        "$1\r\nx\r\n",
                        "_\r\n"));
        assertEquals(
                "-ERR no\r\n",
                merge(
                        new ReplyAggregator(ResponsePolicy.AGG_SUM, false, new SplittableRandom(1)),
                        ":1\r\n",
                        "-ERR no\r\n"));
    }

    @Test
    void anErrorLooksLikeARefusalOnlyIfNothingWasChanged() {
        String refusal = "-" + CommitMode.LOG_FULL + "\r\n";
        String uncertain = "-" + CommitMode.NOT_REPLICATED + "\r\n";
        assertEquals(
                refusal,
                merge(
                        new ReplyAggregator(ResponsePolicy.ALL_SUCCEEDED, true, new SplittableRandom(1)),
                        refusal,
                        refusal));
        assertEquals(
                refusal,
                merge(new ReplyAggregator(ResponsePolicy.AGG_SUM, true, new SplittableRandom(1)), ":0\r\n", refusal));
        assertEquals(
                uncertain,
                merge(
                        new ReplyAggregator(ResponsePolicy.ALL_SUCCEEDED, true, new SplittableRandom(1)),
                        refusal,
                        uncertain));
        for (String partial : List.of(
                merge(
                        new ReplyAggregator(ResponsePolicy.ALL_SUCCEEDED, true, new SplittableRandom(1)),
                        "+OK\r\n",
                        refusal),
                merge(new ReplyAggregator(ResponsePolicy.AGG_SUM, true, new SplittableRandom(1)), refusal, ":1\r\n"))) {
            assertTrue(partial.startsWith("-PARTIAL ") && !partial.contains(CommitMode.NOTHING_CHANGED), partial);
        }
    }

    @Test
    void infoIsThatOfAPlainServer() {
        String text = String.join(
                "\r\n",
                List.of(
                        "# Server",
                        "redis_mode:cluster",
                        "",
                        "# Replication",
                        "connected_slaves:1",
                        "slave0:ip=x",
                        "",
                        "# Cluster",
                        "cluster_enabled:1",
                        "cluster_size:3",
                        "",
                        "# Keyspace",
                        "db0:keys=2,expires=1,avg_ttl=100",
                        ""));
        String other = "# Keyspace\r\ndb0:keys=5,expires=3,avg_ttl=500\r\n";
        String merged = merge(
                new ReplyAggregator(ResponsePolicy.INFO, false, new SplittableRandom(1)),
                bulk(text),
                bulk(other),
                bulk("# Keyspace\r\n"));
        assertTrue(merged.contains("redis_mode:standalone\r\n"), merged);
        assertTrue(
                merged.contains(
                        "connected_slaves:0\r\nreplication_scope:node\r\n\r\n# Cluster\r\ncluster_enabled:0\r\n\r\n# Key"),
                merged);
        assertTrue(merged.endsWith("db0:keys=7,expires=4,avg_ttl=400\r\n\r\n"), merged);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Memory | used:1024 used_human:1.00K | used:2048 used_human:2.00K | used:3072 used_human:3.00K",
                "Memory | maxmemory:5 peak_perc:9.00% | maxmemory:0 peak_perc:10.00% | maxmemory:0 peak_perc:10.00%",
                "Commandstats | a:calls=1,usec_per_call=8.00 | a:calls=3,usec_per_call=0.00 | a:calls=4,usec_per_call=2.00",
                "Keyspace | db0:keys=1 | db0:keys=2 db1:keys=4 | db0:keys=3 db1:keys=4",
                "Errorstats | e:count=1 | e_human:count=2 | e:count=1 e_human:count=2",
                "Novelty | things:1 | things:2 | things:1 novelty_scope:node"
            })
    void aSectionOfInfoCoversAllNodesOrSaysThatItDoesNot(String title, String own, String other, String merged) {
        Function<String, String> section = fields -> "# " + title + "\r\n" + fields.replace(" ", "\r\n") + "\r\n";
        assertEquals(section.apply(merged), InfoAggregator.merge(List.of(section.apply(own), section.apply(other))));
    }

    /** In UTF-8, this letter ends with the byte that Java's patterns take for the line end NEL. */
    @Test
    void aValueOfInfoBeginsNoSection() {
        String section = "# Server\r\navailability_zone:" + Ascii.utf8("Å# Replication") + "\r\n";
        assertEquals(section + "server_scope:node\r\n", InfoAggregator.merge(List.of(section)));
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    @Test
    void onlySubscriptionsThatCanHearKeyspaceEventsNeedOtherNodes() {
        for (String pattern : List.of("*", "__key*", "__keyevent@0__:expired", "_[_]x", "__keyspace@0__:a*")) {
            assertTrue(KeyspaceEventRelay.concerns(Ascii.bytes(pattern), true), pattern);
        }
        for (String pattern : List.of("news*", "__x*", "news", "_")) {
            assertFalse(KeyspaceEventRelay.concerns(Ascii.bytes(pattern), true), pattern);
        }
        assertTrue(KeyspaceEventRelay.concerns(Ascii.bytes("__keyevent@0__:del"), false));
        assertFalse(KeyspaceEventRelay.concerns(Ascii.bytes("*"), false));
    }
}
