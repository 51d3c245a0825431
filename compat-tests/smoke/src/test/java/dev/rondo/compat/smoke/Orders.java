package dev.rondo.compat.smoke;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import redis.clients.jedis.UnifiedJedis;

/** A small application. It remembers how many orders it has written, and checks that a server has all of them. */
final class Orders {
    private static final int BATCH = 40;
    private static final int REPLICATION_TIMEOUT_MS = 30_000;
    private static final String PAY = "return redis.call('INCRBY', KEYS[1], ARGV[1])";

    private int count;

    /** Writes further orders. They are spread over the slots, and each has four keys in one slot. */
    void write(UnifiedJedis redis) {
        for (int i = 0; i < BATCH; i++) {
            String order = keyOf(count);
            assertEquals("OK", redis.set(order, "open"));
            assertEquals(1, redis.hset(order + ":customer", "name", "customer " + count));
            assertEquals(2, redis.rpush(order + ":items", "tea", "cake"));
            assertEquals((long) count, redis.eval(PAY, List.of(order + ":paid"), List.of(Integer.toString(count))));
            count++;
        }
    }

    /**
     * Waits until replicas have the orders of the last {@link #write} with this client. WAIT counts the writes of its
     * own connection, and a client of one thread has one connection to each node.
     */
    void awaitReplicas(UnifiedJedis redis, int replicas) {
        for (int number = count - BATCH; number < count; number++) {
            assertEquals(replicas, redis.waitReplicas(keyOf(number), replicas, REPLICATION_TIMEOUT_MS));
        }
    }

    void assertAllAreIn(UnifiedJedis redis) {
        for (int number = 0; number < count; number++) {
            String order = keyOf(number);
            assertEquals("open", redis.get(order), order);
            assertEquals(Map.of("name", "customer " + number), redis.hgetAll(order + ":customer"), order);
            assertEquals(List.of("tea", "cake"), redis.lrange(order + ":items", 0, -1), order);
            assertEquals(Integer.toString(number), redis.get(order + ":paid"), order);
        }
    }

    static String keyOf(int number) {
        return "{order:" + number + "}";
    }
}
