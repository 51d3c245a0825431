package dev.rondo.examples;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/**
 * A queue of jobs that are due at a certain time, in a sorted set whose scores are these times. A worker that takes a
 * job makes it due again after a lease. If the worker dies, another one gets the job then. So each job runs at least
 * once. Thread-safe.
 */
public final class DelayedQueue {
    /** Takes the first job that is due. KEYS: queue; ARGV: time now, end of the lease. */
    private static final String TAKE = """
            local due = redis.call('ZRANGE', KEYS[1], '-inf', ARGV[1], 'BYSCORE', 'LIMIT', 0, 1)
            if due[1] then
                redis.call('ZADD', KEYS[1], ARGV[2], due[1])
            end
            return due[1]
            """;

    private final RedisClusterClient redis;
    private final String key;
    private final long leaseMs;

    /** The queue with this name. A job must take less time than {@code leaseMs}. */
    public DelayedQueue(RedisClusterClient redis, String name, long leaseMs) {
        this.redis = redis;
        this.key = "queue:" + name;
        this.leaseMs = leaseMs;
    }

    /** Adds a job that is due after {@code delayMs}. Equal jobs are one job. */
    public void add(String job, long delayMs) {
        redis.zadd(key, (double) (System.currentTimeMillis() + delayMs), job);
    }

    /** Takes a job that is due; null if there is none. Call {@link #finished} after the work. */
    public @Nullable String take() {
        long nowMs = System.currentTimeMillis();
        return (String) redis.eval(TAKE, List.of(key), List.of(Long.toString(nowMs), Long.toString(nowMs + leaseMs)));
    }

    /** Removes a job. */
    public void finished(String job) {
        redis.zrem(key, job);
    }

    /** Shows three jobs and a worker that forgets one of them. */
    public static void main(String[] args) throws InterruptedException {
        HostAndPort node = HostAndPort.from(args.length > 0 ? args[0] : "127.0.0.1:7001");
        try (RedisClusterClient redis = RedisClusterClient.create(node)) {
            redis.del("queue:mails");
            DelayedQueue mails = new DelayedQueue(redis, "mails", 300);
            mails.add("welcome", 0);
            mails.add("reminder", 200);
            System.out.println("first: " + mails.take() + ", and the worker dies");
            for (int done = 0; done < 2; ) {
                String mail = mails.take();
                if (mail == null) {
                    TimeUnit.MILLISECONDS.sleep(10);
                    continue;
                }
                System.out.println("sent: " + mail);
                mails.finished(mail);
                done++;
            }
            System.out.printf("%d left%n", redis.zcard("queue:mails"));
        }
    }
}
