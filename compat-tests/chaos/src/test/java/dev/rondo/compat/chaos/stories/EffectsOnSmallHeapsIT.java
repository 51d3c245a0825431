package dev.rondo.compat.chaos.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Effects within the fixed limits can still be too large for the heaps that must copy them. */
@Tag("alone") // its nodes collect garbage all the time, and lose their primary if they must share the processors
class EffectsOnSmallHeapsIT {
    private static final List<String> SERVER = RondoNodes.commandLineWithoutC2("128m");

    @Test
    void theyEndNoNodeOfAReplicatedServer() {
        try (RondoGroup group = RondoGroup.startOf(SERVER, 3, port -> List.of())) {
            attack(group.primary(), group.nodes());
        }
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    void theyEndNoNodeOfAShardedCluster(String mode) {
        try (RondoCluster cluster = RondoCluster.startOf(SERVER, 3, "--commit-mode", mode)) {
            attack(cluster.primaryOf("{t}"), cluster.nodes());
        }
    }

    /** The transaction comes first. Only then has no earlier write used up the grants of the replicas. */
    private static void attack(ServerProcess primary, List<ServerProcess> all) {
        try (RespConnection client = primary.connect()) {
            client.command("RPUSH", "{t}list", "x".repeat(2 << 20));
            client.command("MULTI");
            for (int i = 0; i < 60; i++) {
                client.command("SORT", "{t}list", "ALPHA", "STORE", "{t}sorted");
            }
            List<Reply> replies = client.command("EXEC").asList();
            assertEquals(1, replies.get(0).asLong());
            assertOutOfMemory(replies.get(59));

            String script = "local s = string.rep('x', 1e6) for i = 1, 1000 do redis.call('SET', KEYS[1], s) end";
            for (int i = 0; i < 3; i++) {
                assertOutOfMemory(client.command("EVAL", script, "1", "{t}a"));
            }

            for (int megabytes = 30; megabytes > 0; megabytes -= 3) {
                Reply reply = client.command("SET", "{t}a", "x".repeat(megabytes << 20));
                assertTrue(!reply.isError() || reply.asText().startsWith("OOM"), reply::toString);
            }
            client.timeoutMs(60_000);
            assertTrue(client.command("WAIT", "1", "0").asLong() >= 1);
        } catch (UncheckedIOException e) {
            throw new AssertionError(all.stream().map(ServerProcess::tail).collect(Collectors.joining("\n")), e);
        }
        for (ServerProcess node : all) {
            assertTrue(node.isAlive(), node::tail);
            assertFalse(node.output().contains("OutOfMemoryError"), node::output);
        }
    }

    private static void assertOutOfMemory(Reply reply) {
        assertTrue(reply.isError() && reply.asText().contains("OOM"), reply::toString);
    }
}
