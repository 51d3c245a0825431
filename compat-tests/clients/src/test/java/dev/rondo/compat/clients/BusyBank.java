package dev.rondo.compat.clients;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.UnifiedJedis;

/**
 * Clients that move money between accounts and rename tokens, until they are closed. The total and the number of tokens
 * never change. The first branch shares its slot with 3,000 other keys.
 */
final class BusyBank implements AutoCloseable {
    private static final int BRANCHES = 10;
    private static final int TOKENS = 10;
    private static final int BALANCE = 1000;
    private static final int OTHER_KEYS = 3000;
    private static final String TRANSFER = "redis.call('DECR', KEYS[1]) redis.call('INCR', KEYS[2])";

    private final boolean crossesSlots;
    private final List<Integer> ports;
    private final List<Thread> clients = new ArrayList<>();
    private final AtomicLong changes = new AtomicLong();
    private volatile boolean isClosed;

    BusyBank(List<Integer> ports, boolean crossesSlots) {
        this.ports = ports;
        this.crossesSlots = crossesSlots;
        try (UnifiedJedis client = connect(ports.get(0))) {
            client.mset(IntStream.range(0, 2 * OTHER_KEYS)
                    .mapToObj(i -> "{0}other" + i)
                    .toArray(String[]::new));
            for (int branch = 0; branch < BRANCHES; branch++) {
                List<String> pairs = new ArrayList<>(List.of(account(branch, 0), "" + BALANCE));
                client.set(account(branch, 1), "0");
                for (int token = 0; token < TOKENS; token++) {
                    pairs.addAll(List.of(token(branch, token, 0), "token"));
                }
                client.mset(pairs.toArray(String[]::new));
            }
        }
        for (int i = 0; i < 3; i++) {
            Random random = new Random(i);
            clients.add(new Thread(() -> work(random), "bank"));
        }
        clients.forEach(Thread::start);
    }

    static UnifiedJedis connect(int port) {
        HostAndPort address = new HostAndPort("127.0.0.1", port);
        DefaultJedisClientConfig config =
                DefaultJedisClientConfig.builder().timeoutMillis(30_000).build();
        try (Jedis node = new Jedis(address, config)) {
            return node.info("cluster").contains("cluster_enabled:1")
                    ? RedisClusterClient.builder()
                            .nodes(Set.of(address))
                            .clientConfig(config)
                            .build()
                    : RedisClient.builder()
                            .hostAndPort(address)
                            .clientConfig(config)
                            .build();
        }
    }

    private String account(int branch, int side) {
        return "{" + branch + (crossesSlots && side == 1 ? "abroad" : "") + "}account" + side;
    }

    private String token(int branch, int token, int side) {
        return account(branch, side) + "token" + token;
    }

    /** Changes a branch a few times. A node that does not serve it refuses, which changes nothing. */
    private void work(Random random) {
        while (!isClosed) {
            int branch = random.nextBoolean() ? 0 : random.nextInt(BRANCHES);
            try (RespConnection node = RespConnection.to(ports.get(random.nextInt(ports.size())), 10_000)) {
                for (int i = 0; i < 20 && !isClosed && change(node, branch, random); i++) {
                    changes.incrementAndGet();
                }
            } catch (UncheckedIOException | IllegalStateException killed) {
                // the next round chooses another node
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5)); // leaves processor time to the nodes
        }
    }

    private boolean change(RespConnection node, int branch, Random random) {
        int token = random.nextInt(TOKENS);
        int side = random.nextInt(2);
        node.command("RENAME", token(branch, token, side), token(branch, token, 1 - side));
        if (random.nextBoolean()) {
            return !node.command("EVAL", TRANSFER, "2", account(branch, 0), account(branch, 1))
                    .isError();
        }
        if (node.command("MULTI").isError()) {
            return false;
        }
        node.command("DECR", account(branch, 0));
        node.command("INCR", account(branch, 1));
        return !node.command("EXEC").isError();
    }

    void awaitChanges() {
        long before = changes.get();
        await().atMost(Duration.ofMinutes(1)).until(() -> changes.get() > before + 10);
    }

    /** Checks a restored copy. */
    void assertIntact(UnifiedJedis copy) {
        long moved = 0;
        for (int branch = 0; branch < BRANCHES; branch++) {
            long received = Long.parseLong(copy.get(account(branch, 1)));
            assertEquals(BALANCE, Long.parseLong(copy.get(account(branch, 0))) + received, "total of branch " + branch);
            moved += received;
            for (int token = 0; token < TOKENS; token++) {
                assertNotEquals(
                        copy.exists(token(branch, token, 0)),
                        copy.exists(token(branch, token, 1)),
                        token(branch, token, 0));
            }
        }
        assertTrue(moved > 0, "no transfer is in the copy");
        assertEquals(OTHER_KEYS + BRANCHES * (2 + TOKENS), copy.dbSize());
    }

    @Override
    public void close() {
        isClosed = true;
        await().atMost(Duration.ofMinutes(1)).until(() -> clients.stream().noneMatch(Thread::isAlive));
    }
}
