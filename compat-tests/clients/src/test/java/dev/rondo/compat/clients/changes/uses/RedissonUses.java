package dev.rondo.compat.clients.changes.uses;

import dev.rondo.compat.clients.changes.Use;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RTopic;
import org.redisson.api.RedissonClient;
import org.redisson.api.options.KeysScanOptions;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import org.redisson.config.ShardedSubscriptionMode;

/** Redisson, whose locks wake their waiters through shard channels by default. */
public final class RedissonUses implements Use.Library {
    private static final int BATCH = 1000;
    private static final int LOCKS = 24;
    /** A waiter that misses the message would wake when the lock expires. So that takes longer than the test. */
    private static final long LEASE_S = 600;

    /** For the preparation, which is no part of the outcome. */
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final long HOLDER = 1;
    private static final long WAITER = 2;

    private final boolean hasSettings;

    /** @param hasSettings whether the client has the settings of the manual */
    public RedissonUses(boolean hasSettings) {
        this.hasSettings = hasSettings;
    }

    @Override
    public Use open(String action, List<Integer> ports, String prefix) {
        Config config = new Config().setCodec(StringCodec.INSTANCE);
        ports.forEach(port -> config.useClusterServers().addNodeAddress("redis://127.0.0.1:" + port));
        if (hasSettings) {
            config.useClusterServers()
                    .setShardedSubscriptionMode(ShardedSubscriptionMode.OFF)
                    .setMasterConnectionMinimumIdleSize(1)
                    .setSlaveConnectionMinimumIdleSize(1)
                    .setScanInterval(1000);
        }
        RedissonClient redis = Redisson.create(config);
        Use.Round round = switch (action) {
            case "GET, SET" -> () -> getAndSet(redis, prefix);
            case "SCAN" -> () -> Use.checkAllFound(scan(redis));
            case "shard channels" -> subscribe(redis::getShardedTopic, new Hearing(prefix));
            case "channels" -> subscribe(redis::getTopic, new Hearing(prefix));
            case "locks" -> waitForLocks(redis, prefix);
            default -> throw new IllegalArgumentException(action);
        };
        return Use.of(round, () -> redis.shutdown(0, 2, TimeUnit.SECONDS));
    }

    private static void getAndSet(RedissonClient redis, String prefix) throws Use.IncompleteException {
        for (String key : Use.someKeys()) {
            Use.checkValue(key, redis.<String>getBucket(key).get());
            redis.getBucket(prefix + key).set("written");
        }
    }

    private static List<String> scan(RedissonClient redis) {
        return redis.getKeys()
                .getKeysStream(
                        KeysScanOptions.defaults().pattern(Use.LASTING_PATTERN).chunkSize(BATCH))
                .toList();
    }

    private static Use.Round subscribe(Function<String, RTopic> topics, Hearing hearing) {
        for (String name : hearing.channels()) {
            topics.apply(name).addListener(String.class, (channel, message) -> hearing.heard(message));
        }
        BiConsumer<String, String> publish =
                (channel, message) -> topics.apply(channel).publish(message);
        hearing.check(publish);
        return () -> hearing.check(publish);
    }

    /** Takes locks, and lets another owner wait for each. The round releases them. */
    private Use.Round waitForLocks(RedissonClient redis, String prefix) {
        List<RLock> locks =
                Use.names(prefix, LOCKS).stream().map(redis::getLock).toList();
        locks.forEach(lock -> take(lock, HOLDER).join());
        List<CompletableFuture<Void>> waiters =
                locks.stream().map(lock -> take(lock, WAITER)).toList();
        for (RLock lock : locks) {
            String channel = "redisson_lock__channel:{" + lock.getName() + "}";
            RTopic topic = hasSettings ? redis.getTopic(channel) : redis.getShardedTopic(channel);
            Awaitility.await()
                    .atMost(PATIENCE)
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .until(() -> topic.countSubscribers() == 1);
        }
        return () -> {
            for (RLock lock : locks) {
                if (lock.isHeldByThread(HOLDER)) {
                    lock.unlockAsync(HOLDER).get();
                }
            }
            CompletableFuture.allOf(waiters.toArray(CompletableFuture[]::new)).get();
        };
    }

    private static CompletableFuture<Void> take(RLock lock, long owner) {
        return lock.lockAsync(LEASE_S, TimeUnit.SECONDS, owner).toCompletableFuture();
    }
}
