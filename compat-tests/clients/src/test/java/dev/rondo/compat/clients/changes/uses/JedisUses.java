package dev.rondo.compat.clients.changes.uses;

import dev.rondo.compat.clients.changes.Use;
import dev.rondo.examples.ClusterPipelines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import redis.clients.jedis.ClusterPipeline;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisCluster;
import redis.clients.jedis.Response;

/** Uses only what Jedis 5 and Jedis 8 both have. */
@SuppressWarnings("deprecation") // Jedis 5 has only JedisCluster
public final class JedisUses implements Use.Library {
    private static final int BATCH = 1000;
    private static final int MAX_ATTEMPTS = 10;

    private final boolean hasSettings;

    /** @param hasSettings whether Jedis refreshes its map, and pipelines repeat failed commands, as in the manual */
    public JedisUses(boolean hasSettings) {
        this.hasSettings = hasSettings;
    }

    @Override
    public Use open(String action, List<Integer> ports, String prefix) {
        Set<HostAndPort> nodes =
                ports.stream().map(port -> new HostAndPort("127.0.0.1", port)).collect(Collectors.toSet());
        JedisCluster redis = hasSettings ? withRefresh(nodes) : new JedisCluster(nodes);
        Use.Round round = switch (action) {
            case "GET, SET" -> () -> getAndSet(redis, prefix);
            case "SCAN" ->
                () -> Use.checkAllFound(
                        redis.scanIteration(BATCH, Use.LASTING_PATTERN).collect(new ArrayList<>()));
            case "KEYS" -> () -> Use.checkAllFound(redis.keys(Use.LASTING_PATTERN));
            case "pipeline" -> () -> pipelineBetweenCommands(redis, prefix);
            default -> throw new IllegalArgumentException(action);
        };
        return Use.of(round, redis::close);
    }

    private static JedisCluster withRefresh(Set<HostAndPort> nodes) {
        return new JedisCluster(
                nodes,
                DefaultJedisClientConfig.builder().build(),
                new ConnectionPoolConfig(),
                Duration.ofSeconds(1),
                MAX_ATTEMPTS,
                Duration.ofSeconds(10));
    }

    private static void getAndSet(JedisCluster redis, String prefix) throws Use.IncompleteException {
        for (String key : Use.someKeys()) {
            Use.checkValue(key, redis.get(key));
            redis.set(prefix + key, "written");
        }
    }

    private void pipelineBetweenCommands(JedisCluster redis, String prefix) throws Use.IncompleteException {
        getAndSet(redis, prefix);
        List<String> keys = Use.someKeys();
        List<String> values = hasSettings ? ClusterPipelines.getAll(redis, keys) : pipeline(redis, keys);
        for (int i = 0; i < keys.size(); i++) {
            Use.checkValue(keys.get(i), values.get(i));
        }
    }

    private static List<String> pipeline(JedisCluster redis, List<String> keys) {
        try (ClusterPipeline pipeline = redis.pipelined()) {
            List<Response<String>> replies = keys.stream().map(pipeline::get).toList();
            pipeline.sync();
            return replies.stream().map(Response::get).toList();
        }
    }
}
