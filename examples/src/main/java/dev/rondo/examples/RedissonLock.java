package dev.rondo.examples;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.redisson.Redisson;
import org.redisson.api.RFencedLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.redisson.config.ShardedSubscriptionMode;

/**
 * A lock of Redisson, which renews its lease while the holder lives. Waiting threads are notified when it is free. Each
 * holder gets a token, larger than those of all earlier ones. Let the resource behind the lock refuse smaller tokens
 * than it has seen: then a holder that was paused for too long does no harm.
 *
 * <p>{@link SimpleLock} shows a lock without a library.
 */
public final class RedissonLock {
    private static final int WORKERS = 4;
    private static final int ROUNDS = 5;

    private RedissonLock() {}

    /** Runs against the cluster of the node at {@code args[0]}. */
    public static void main(String[] args) throws InterruptedException {
        Config config = new Config();
        config.useClusterServers()
                .addNodeAddress("redis://" + (args.length > 0 ? args[0] : "127.0.0.1:7001"))
                // Redisson loses its subscriptions to shard channels when slots move. Locks would use them.
                .setShardedSubscriptionMode(ShardedSubscriptionMode.OFF)
                .setMasterConnectionMinimumIdleSize(1) // a new node is used once these connections are open
                .setSlaveConnectionMinimumIdleSize(1)
                .setScanInterval(1000); // how often it asks for the nodes of the slots, in milliseconds
        RedissonClient redisson = Redisson.create(config);
        try {
            RFencedLock lock = redisson.getFencedLock("stock-lock");
            Stock stock = new Stock();
            List<Thread> workers = new ArrayList<>();
            for (int i = 0; i < WORKERS; i++) {
                Thread worker = new Thread(() -> work(lock, stock), "worker " + i);
                worker.start();
                workers.add(worker);
            }
            for (Thread worker : workers) {
                worker.join();
            }
            System.out.printf("%d workers added %d each: %d%n", WORKERS, ROUNDS, stock.count.get());
            System.out.printf("tokens that were not larger: %d%n", stock.refused.get());
        } finally {
            redisson.shutdown(0, 5, TimeUnit.SECONDS);
        }
    }

    private static void work(RFencedLock lock, Stock stock) {
        for (int i = 0; i < ROUNDS; i++) {
            long token = lock.lockAndGetToken();
            try {
                stock.add(token);
            } finally {
                lock.unlock();
            }
        }
    }

    /** The resource behind the lock. Without the lock, it would lose additions. */
    private static final class Stock {
        final AtomicInteger count = new AtomicInteger();
        final AtomicInteger refused = new AtomicInteger();
        private final AtomicLong lastToken = new AtomicLong();

        void add(long token) {
            if (lastToken.getAndSet(token) >= token) {
                refused.incrementAndGet();
                return;
            }
            count.set(count.get() + 1);
        }
    }
}
