package dev.rondo.compat.chaos.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What nodes of a cluster answer for keys that are not theirs, in Redis's words. */
class RedirectionIT {
    private static RondoCluster cluster;

    @BeforeAll
    static void threeNodes() {
        cluster = RondoCluster.shared();
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @Test
    void foreignAndMixedSlotsAreRefusedButDoNotDisturb() {
        String movedTo = "MOVED 866 127.0.0.1:" + cluster.primaryOf("hello").port();
        try (RespConnection stranger = cluster.strangerTo("hello").connect()) {
            assertEquals(Reply.error(movedTo), stranger.command("SET", "hello", "world"));
            assertEquals(Reply.error(movedTo), stranger.command("GET", "hello"));
            assertEquals(Reply.error(movedTo), stranger.command("DEL", "hello", "{hello}2"));
            assertEquals(
                    Reply.error("CROSSSLOT Keys in request don't hash to the same slot"),
                    stranger.command("MSET", "a", "1", "b", "2"));
            assertEquals(Reply.status("OK"), stranger.command("MULTI"));
            assertEquals(Reply.error(movedTo), stranger.command("SET", "hello", "world"));
            assertEquals(
                    Reply.error("EXECABORT Transaction discarded because of previous errors."),
                    stranger.command("EXEC"));
        }
    }

    @Test
    void aClusterSelectsDatabasesButDoesNotSwapThem() {
        try (RespConnection primary = cluster.primaryOf("hello").connect()) {
            assertEquals(Reply.status("OK"), primary.command("SELECT", "1"));
            primary.command("MULTI");
            primary.command("SWAPDB", "0", "1");
            assertEquals(
                    Reply.error("ERR SWAPDB is not allowed in cluster mode"),
                    primary.command("EXEC").asList().get(0));
        }
    }

    @Test
    void aReplicaServesReadsOnlyWhenAskedTo() {
        String movedTo = "MOVED 866 127.0.0.1:" + cluster.primaryOf("hello").port();
        cluster.primaryOf("hello").ask("SET", "hello", "world");
        try (RespConnection replica = cluster.replicaOf("hello").connect()) {
            assertEquals(Reply.error(movedTo), replica.command("GET", "hello"));

            assertEquals(Reply.status("OK"), replica.command("READONLY"));

            Awaitility.await().untilAsserted(() -> assertEquals(Reply.bulk("world"), replica.command("GET", "hello")));
            assertEquals(Reply.error(movedTo), replica.command("SET", "hello", "other"));
            assertEquals(Reply.status("OK"), replica.command("READWRITE"));
            assertEquals(Reply.error(movedTo), replica.command("GET", "hello"));
        }
    }
}
