package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.JavaProgram;
import dev.rondo.compat.testkit.RedisCluster;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.server.cli.Rondo;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;

/** A running Redis Cluster moves into a cluster of Rondo while its clients write. */
class ClusterImportIT {
    private static final int KEYS = 300;
    /** Between two writes. Otherwise the import could fall behind on a busy machine. */
    private static final long PAUSE_NS = 500_000;

    private static final String COMPLETE = "The target has what the source has, and follows it.";

    private static JavaProgram follow(RedisCluster source, RondoCluster target) {
        return JavaProgram.start(
                Rondo.class,
                "import",
                "--from",
                "127.0.0.1:" + source.port(),
                "--to",
                "127.0.0.1:" + target.anyNode().port(),
                "--follow");
    }

    private static void write(RedisClusterClient client, Random random) {
        String key = "key " + random.nextInt(KEYS);
        switch (random.nextInt(4)) {
            case 0 -> client.del(key);
            case 1 -> client.set(key, "with expiry", SetParams.setParams().px(1 + random.nextInt(500)));
            default -> client.set(key, "value " + random.nextInt());
        }
    }

    @Test
    void allPrimariesAreFollowedWhileSlotsMoveBetweenThem() throws InterruptedException {
        try (RedisCluster source = RedisCluster.start(0);
                RondoCluster target = RondoCluster.shared();
                RedisClusterClient client = RedisClusterClient.builder()
                        .nodes(Set.of(new HostAndPort("127.0.0.1", source.port())))
                        .build()) {
            for (int i = 0; i < KEYS; i++) {
                client.set("key " + i, "first");
            }
            client.functionLoad("#!lua name=l\nredis.register_function('f', function() return 5 end)");
            AtomicBoolean isOver = new AtomicBoolean();
            Thread writer = new Thread(() -> {
                Random random = new Random(1);
                while (!isOver.get()) {
                    write(client, random);
                    LockSupport.parkNanos(PAUSE_NS);
                }
            });
            writer.start();
            try (JavaProgram program = follow(source, target)) {
                program.awaitLine(COMPLETE);
                source.moveSlots(50);
                isOver.set(true);
                writer.join();
                program.interrupt();
                String said = String.join("\n", program.awaitEnd());
                assertTrue(said.contains("(3 of 3)"), said);
                assertTrue(said.contains("The target has all "), said);
            } finally {
                isOver.set(true);
                writer.join();
            }
            for (int i = 0; i < KEYS; i++) {
                String key = "key " + i;
                // A key can expire between the two readings.
                Awaitility.await().pollInSameThread().pollDelay(Duration.ZERO).untilAsserted(() -> {
                    Reply copied = target.primaryOf(key).ask("GET", key);
                    assertEquals(client.get(key), copied.isNil() ? null : copied.asText(), key);
                });
            }
            assertEquals(Reply.integer(5), target.anyNode().ask("FCALL", "f", "0"));
        }
    }

    /** One primary hands over in order, and another one is killed. */
    @Test
    void theImportGoesOnAfterFailovers() {
        try (RedisCluster source = RedisCluster.start(1);
                RondoCluster target = RondoCluster.start(1);
                JavaProgram program = follow(source, target);
                RedisClusterClient client = RedisClusterClient.builder()
                        .nodes(Set.of(new HostAndPort("127.0.0.1", source.port())))
                        .build()) {
            program.awaitLine(COMPLETE);
            assertEquals(Reply.status("OK"), source.nodes().get(3).ask("CLUSTER", "FAILOVER"));
            source.nodes().get(1).kill();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .ignoreExceptionsInstanceOf(JedisException.class)
                    .until(() -> {
                        for (int i = 0; i < 100; i++) {
                            client.set("key " + i, "after");
                        }
                        return true;
                    });
            program.interrupt();
            String said = String.join("\n", program.awaitEnd());
            assertTrue(said.contains("The target has all 100 keys"), said);
            assertEquals(Reply.bulk("after"), target.anyNode().ask("GET", "key 7"));
        }
    }

    @Test
    void aNewNodeThatGetsSlotsEndsTheImportWithTheReason() {
        try (RedisCluster source = RedisCluster.start(0);
                RondoCluster target = RondoCluster.start(1);
                JavaProgram program = follow(source, target)) {
            program.awaitLine(COMPLETE);
            source.addPrimary(10);
            String said = String.valueOf(
                    assertThrows(IllegalStateException.class, program::awaitEnd).getMessage());
            assertTrue(said.contains("has got slots of the source"), said);
            assertTrue(said.contains("Empty the target before you start again"), said);
        }
    }
}
