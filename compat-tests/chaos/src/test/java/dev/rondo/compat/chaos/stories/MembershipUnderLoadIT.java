package dev.rondo.compat.chaos.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/** Nodes get SIGTERM while Jedis writes: nothing acknowledged is lost or done twice, and no client sees an error. */
class MembershipUnderLoadIT {
    private static final int WRITERS = 4;
    private static final int KEYS_PER_WRITER = 500;
    /** Between two writes of a writer. Leaves the nodes the processor time that they need to move slots. */
    private static final long PAUSE_NS = 500_000;

    private final RondoCluster cluster = RondoCluster.start(3);
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final Queue<Throwable> errors = new ConcurrentLinkedQueue<>();
    private final LongAdder writes = new LongAdder();
    private volatile boolean stop;

    @AfterEach
    void close() {
        stop = true; // also after a failure
        cluster.close();
    }

    @Test
    void aRollingRestartOfAllNodesLosesNothingAndNoClientSeesAnError() throws Exception {
        List<Thread> writers = startWriters();
        awaitSomeWrites();

        for (ServerProcess node : cluster.nodes()) {
            assertEquals(0, node.stop());
            awaitSomeWrites();
            cluster.restart(node);
            cluster.awaitOk();
            awaitSomeWrites();
        }

        stopWriters(writers);
        assertEquals(List.of(), List.copyOf(errors));
        everyOwnerHoldsWhatWasAcknowledged();
    }

    /** Tells at once when an acknowledged step was lost or done twice. */
    private long count(RedisClusterClient client, String key) {
        long value = client.incr(key);
        Long before = acknowledged.get(key);
        if (before != null && before + 1 != value) {
            errors.add(new AssertionError(key + " was " + before + " and became " + value));
        }
        return value;
    }

    private List<Thread> startWriters() {
        List<Thread> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
            int writer = i;
            Thread thread = new Thread(() -> write(writer), "writer-" + i);
            thread.start();
            writers.add(thread);
        }
        return writers;
    }

    private void write(int writer) {
        Set<HostAndPort> seeds = cluster.nodes().stream()
                .map(node -> new HostAndPort("127.0.0.1", node.port()))
                .collect(Collectors.toSet());
        try (RedisClusterClient client = RedisClusterClient.builder()
                .nodes(seeds)
                .clientConfig(
                        DefaultJedisClientConfig.builder().timeoutMillis(5000).build())
                .build()) {
            for (long round = 0; !stop; round++) {
                String key = "counter:" + writer + ":" + round % KEYS_PER_WRITER;
                try {
                    acknowledged.put(key, count(client, key));
                    writes.increment();
                } catch (RuntimeException e) {
                    errors.add(new AssertionError(Instant.now() + " " + key + ": " + e + ", after " + e.getCause(), e));
                    acknowledged.remove(key);
                }
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
    }

    private void awaitSomeWrites() {
        long enough = writes.sum() + (long) WRITERS * KEYS_PER_WRITER;
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> writes.sum() > enough);
    }

    private void stopWriters(List<Thread> writers) throws InterruptedException {
        stop = true;
        for (Thread writer : writers) {
            writer.join(30_000);
            assertTrue(!writer.isAlive(), writer + " hangs");
        }
    }

    private void everyOwnerHoldsWhatWasAcknowledged() {
        List<List<ServerProcess>> owners = cluster.owners();
        Map<ServerProcess, RespConnection> connections = new ConcurrentHashMap<>();
        for (ServerProcess node :
                cluster.nodes().stream().filter(ServerProcess::isAlive).toList()) {
            RespConnection connection = node.connect();
            connection.command("READONLY");
            connections.put(node, connection);
        }
        try {
            Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                for (Map.Entry<String, Long> each : acknowledged.entrySet()) {
                    for (ServerProcess owner : owners.get(RondoCluster.slotOf(each.getKey()))) {
                        Reply value = connections.get(owner).command("GET", each.getKey());
                        assertEquals(each.getValue().toString(), value.asText(), each.getKey() + " on " + owner);
                    }
                }
            });
        } finally {
            connections.values().forEach(RespConnection::close);
        }
    }
}
