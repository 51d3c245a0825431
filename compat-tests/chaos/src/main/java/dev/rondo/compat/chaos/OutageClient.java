package dev.rondo.compat.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.Response;

/**
 * A client that counts keys up, and deletes them now and then, until its cluster ends. Then each key must have the
 * value after the last acknowledged write, or after a later one that was sent.
 */
final class OutageClient {
    private static final int CLIENTS = 6;
    private static final int KEYS = 300;
    private static final int DELETIONS = 4; // one of so many writes
    private static final int FIRST_WRITES = 20;
    private static final int TIMEOUT_MS = 10_000;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration READ_INTERVAL = Duration.ofMillis(400);
    private static final long JOIN_TIMEOUT_MS = 60_000;

    private final String prefix;
    private final SplittableRandom random;
    private final @Nullable String[] acknowledged = new String[KEYS]; // null = the key does not exist
    private final @Nullable String[] sent = new String[KEYS];
    private @Nullable Thread thread;
    private volatile boolean isStopped;
    private int number;
    private volatile int writes;

    private OutageClient(int index, SplittableRandom random) {
        this.prefix = "outage" + index + ":";
        this.random = random;
    }

    static List<OutageClient> all(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return IntStream.range(0, CLIENTS)
                .mapToObj(index -> new OutageClient(index, random.split()))
                .toList();
    }

    private static RedisClusterClient connect(int port) {
        return RedisClusterClient.builder()
                .nodes(java.util.Set.of(new HostAndPort("127.0.0.1", port)))
                .clientConfig(DefaultJedisClientConfig.builder()
                        .timeoutMillis(TIMEOUT_MS)
                        .build())
                .maxAttempts(1) // a repeated write could arrive after the next one
                .build();
    }

    /** Begins to write, until an error or {@link #stop}. */
    void start(int port) {
        isStopped = false;
        writes = 0;
        thread = new Thread(() -> run(port), prefix);
        thread.start();
    }

    private void run(int port) {
        int count = 0;
        try (RedisClusterClient client = connect(port)) {
            while (!isStopped) {
                int key = random.nextInt(KEYS);
                String value = random.nextInt(DELETIONS) == 0 ? null : Integer.toString(++number);
                sent[key] = value;
                if (value == null) {
                    client.del(prefix + key);
                } else {
                    client.set(prefix + key, value);
                }
                acknowledged[key] = value;
                writes = ++count;
            }
        } catch (RuntimeException e) {
            // the outage; the last write is uncertain
        }
    }

    /** Waits until some writes were acknowledged, or the client has ended. */
    void awaitFirstWrites() {
        while (writes < FIRST_WRITES && Objects.requireNonNull(thread).isAlive()) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    /** Waits for the end, and returns the number of acknowledged writes. */
    int stop() {
        isStopped = true;
        try {
            Objects.requireNonNull(thread).join(JOIN_TIMEOUT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return writes;
    }

    /** Returns a sentence for each key with a value that it must not have. Waits until all keys can be read. */
    static List<String> check(List<OutageClient> clients, int port) {
        List<String> keys = clients.stream()
                .flatMap(client -> IntStream.range(0, KEYS).mapToObj(key -> client.prefix + key))
                .toList();
        Iterator<@Nullable String> values = Awaitility.await()
                .atMost(READ_TIMEOUT)
                .pollInterval(READ_INTERVAL)
                .ignoreExceptions()
                .until(() -> read(keys, port), all -> true)
                .iterator();
        List<String> violations = new ArrayList<>();
        clients.forEach(client -> client.check(values, violations));
        return violations;
    }

    private static List<@Nullable String> read(List<String> keys, int port) {
        try (RedisClusterClient client = connect(port);
                AbstractPipeline pipeline = client.pipelined()) {
            List<Response<String>> replies = keys.stream().map(pipeline::get).toList();
            pipeline.sync();
            return replies.stream().map(Response::get).toList();
        }
    }

    private void check(Iterator<@Nullable String> values, List<String> violations) {
        for (int key = 0; key < KEYS; key++) {
            String found = values.next();
            if (!Objects.equals(found, acknowledged[key]) && !Objects.equals(found, sent[key])) {
                violations.add(prefix + key + " is " + found + " instead of " + acknowledged[key] + " or " + sent[key]);
            }
            acknowledged[key] = found;
            sent[key] = found;
        }
    }
}
