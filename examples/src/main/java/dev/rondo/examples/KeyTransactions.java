package dev.rondo.examples;

import java.util.function.Function;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisMovedDataException;
import redis.clients.jedis.util.JedisClusterCRC16;

/**
 * WATCH, MULTI and EXEC in a cluster. They need one connection to the node that serves the key. Thread-safe.
 *
 * <p>If that node dies in the middle, nobody knows whether EXEC took effect. The caller must handle the exception,
 * because only the caller knows whether a retry does harm.
 */
final class KeyTransactions {
    private static final int MAX_MOVES = 5;

    private final RedisClusterClient redis;

    KeyTransactions(RedisClusterClient redis) {
        this.redis = redis;
    }

    /**
     * Runs {@code work} on a connection to the key's node. If another node serves the key by now, nothing has run yet,
     * and {@code work} starts again on that node.
     */
    <T> T with(String key, Function<Jedis, T> work) {
        for (int moves = 0; ; moves++) {
            try (Jedis connection = new Jedis(redis.getConnectionFromSlot(JedisClusterCRC16.getSlot(key)))) {
                return work.apply(connection);
            } catch (JedisDataException e) {
                if (moves == MAX_MOVES || !isElsewhere(e)) {
                    throw e;
                }
                redis.refreshClusterTopology();
            }
        }
    }

    /**
     * Whether another node serves the key. The reply is MOVED, or the refusal of EXEC if MOVED came while the commands
     * were queued. In both cases none of the commands ran.
     */
    private static boolean isElsewhere(JedisDataException e) {
        return e instanceof JedisMovedDataException
                || String.valueOf(e.getMessage()).startsWith("EXECABORT");
    }
}
