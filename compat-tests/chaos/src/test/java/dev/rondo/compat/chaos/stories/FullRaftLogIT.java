package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A script prevents the checkpoints of a Raft group, while a client writes to another slot of the group. */
class FullRaftLogIT {
    /** Two keys in different slots of one group. */
    private static final String KEPT = "t";

    private static final String WRITTEN = "key322";
    /** More than a quarter of a node's heap. */
    private static final int MAX_MEGABYTES = 200;

    private static final Reply OK = Reply.status("OK");

    private static void assertRefused(Reply reply) {
        assertTrue(reply.asText().startsWith("TRYAGAIN The Raft log of this slot is full"), reply::toString);
    }

    @Test
    void theGroupRefusesWritesUntilTheScriptEnds() {
        String[] directives = {"--commit-mode", "raft", "--cross-slot-transactions", "yes"};
        try (RondoCluster cluster = RondoCluster.start(1, directives);
                RespConnection script = cluster.node(0).connect()) {
            ServerProcess node = cluster.node(0);
            assertEquals(OK, node.ask("CONFIG", "SET", "busy-reply-threshold", "100"));
            String delete = "return redis.call('DEL', KEYS[1])";
            node.ask("EVAL", delete, "1", WRITTEN); // a known script does not need the thread of the endless one
            script.queue(List.of("EVAL_RO", "redis.call('GET', KEYS[1]) while true do end", "1", KEPT));
            script.flush();
            String megabyte = "x".repeat(1 << 20);
            Reply reply = OK;
            for (int i = 0; i < MAX_MEGABYTES && !reply.isError(); i++) {
                reply = node.ask("SET", WRITTEN, megabyte);
            }
            assertRefused(reply);
            assertRefused(node.ask("EVAL", delete, "1", WRITTEN));
            assertRefused(node.ask("MSET", "other", "1", WRITTEN, "1"));
            assertRefused(node.ask("MSET", WRITTEN, "1", "other", "1"));
            assertEquals(megabyte.length(), node.ask("STRLEN", WRITTEN).asLong());
            assertEquals(OK, node.ask("SET", "other", "1"));
            assertFalse(node.ask("INFO", "raft").asText().contains("raft_refused_log_full:0"));
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> node.ask("SCRIPT", "KILL").equals(OK));
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> node.ask("SET", WRITTEN, "1").equals(OK));
        }
    }
}
