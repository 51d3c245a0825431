package dev.rondo.examples;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.Response;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisRedirectionException;

/**
 * A pipeline of Jedis that gets through a restart of a node. A pipeline follows no redirection and never asks for a new
 * slot map. So the program repeats each failed command on its own, which does both.
 */
public final class ClusterPipelines {
    private ClusterPipelines() {}

    /** Runs against the cluster of the node at {@code args[0]}. */
    public static void main(String[] args) {
        HostAndPort node = HostAndPort.from(args.length > 0 ? args[0] : "127.0.0.1:7001");
        try (RedisClusterClient redis = RedisClusterClient.create(Set.of(node))) {
            List<String> keys = List.of("planet:Mercury", "planet:Venus", "planet:Earth", "planet:Mars");
            keys.forEach(key -> redis.set(key, "rocky"));
            System.out.println("from one pipeline: " + getAll(redis, keys));
        }
    }

    /**
     * Reads keys with one round trip to each node. A command that got MOVED has not run, so a write could be repeated
     * too. After a lost connection, only commands that may run twice can.
     */
    public static List<String> getAll(UnifiedJedis redis, List<String> keys) {
        List<Response<String>> replies = new ArrayList<>();
        try (AbstractPipeline pipeline = redis.pipelined()) {
            keys.forEach(key -> replies.add(pipeline.get(key)));
        } catch (JedisConnectionException e) {
            return keys.stream().map(redis::get).toList();
        }
        List<String> values = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            try {
                values.add(replies.get(i).get());
            } catch (JedisRedirectionException | IllegalStateException e) { // the latter if no reply has come
                values.add(redis.get(keys.get(i)));
            }
        }
        return values;
    }
}
