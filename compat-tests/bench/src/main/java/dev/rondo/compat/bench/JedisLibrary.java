package dev.rondo.compat.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.Response;
import redis.clients.jedis.UnifiedJedis;

/** Jedis, as a cluster client for a sharded target. Its pools have a connection to each node for each user. */
final class JedisLibrary implements Library {
    private final UnifiedJedis client;
    private final Confirmation confirmation;

    JedisLibrary(Target target, int users) {
        confirmation = target.confirmation();
        HostAndPort address = new HostAndPort(Target.HOST, target.port().getAsInt());
        JedisClientConfig config = DefaultJedisClientConfig.builder()
                .timeoutMillis(Generator.TIMEOUT_S * 1000)
                .build();
        ConnectionPoolConfig pool = new ConnectionPoolConfig();
        pool.setMaxTotal(users);
        pool.setMaxIdle(users);
        client = target.protocol() == Target.Protocol.CLUSTER
                ? RedisClusterClient.builder()
                        .nodes(Set.of(address))
                        .clientConfig(config)
                        .poolConfig(pool)
                        .build()
                : RedisClient.builder()
                        .hostAndPort(address)
                        .clientConfig(config)
                        .poolConfig(pool)
                        .build();
    }

    @Override
    public void set(int user, byte[] key, byte[] value) {
        if (confirmation == Confirmation.NONE) {
            client.set(key, value);
            return;
        }
        // A confirmation counts for the writes of its connection. A pipeline has one, and saves a round trip.
        try (AbstractPipeline pipeline = client.pipelined()) {
            List<Response<?>> replies = new ArrayList<>();
            replies.add(pipeline.set(key, value));
            replies.add(pipeline.waitReplicas(key, 1, 0));
            if (confirmation == Confirmation.WAITAOF) {
                replies.add(pipeline.waitAOF(key, 1, 1, 0));
            }
            pipeline.sync();
            replies.forEach(Response::get); // throws if a reply is an error
        }
    }

    @Override
    public int get(int user, byte[] key) {
        byte[] value = client.get(key);
        return value == null ? -1 : value.length;
    }

    @Override
    public void close() {
        client.close();
    }
}
