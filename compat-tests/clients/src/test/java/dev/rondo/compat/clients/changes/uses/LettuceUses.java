package dev.rondo.compat.clients.changes.uses;

import dev.rondo.compat.clients.changes.Use;
import dev.rondo.examples.ClusterLettuceApp;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import io.lettuce.core.cluster.pubsub.StatefulRedisClusterPubSubConnection;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Uses only what Lettuce 6 and Lettuce 7 both have. */
public final class LettuceUses implements Use.Library {
    static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(2);

    private static final int BATCH = 1000;

    private final boolean hasSettings;

    /** @param hasSettings whether the client has the settings of the manual */
    public LettuceUses(boolean hasSettings) {
        this.hasSettings = hasSettings;
    }

    @Override
    public Use open(String action, List<Integer> ports, String prefix) {
        List<RedisURI> nodes =
                ports.stream().map(port -> RedisURI.create("127.0.0.1", port)).toList();
        if (hasSettings) {
            nodes.forEach(node -> node.setTimeout(COMMAND_TIMEOUT));
        }
        RedisClusterClient client = RedisClusterClient.create(nodes);
        if (hasSettings) {
            client.setOptions(ClusterLettuceApp.options());
        }
        RedisAdvancedClusterCommands<String, String> redis = client.connect().sync();
        Use.Round round = switch (action) {
            case "GET, SET" -> () -> getAndSet(redis, prefix);
            case "SCAN" -> () -> Use.checkAllFound(scan(redis));
            case "shard channels" -> subscribe(client, redis::spublish, true, new Hearing(prefix));
            case "channels" -> subscribe(client, redis::publish, false, new Hearing(prefix));
            default -> throw new IllegalArgumentException(action);
        };
        return Use.of(round, () -> client.shutdown(0, 2, TimeUnit.SECONDS));
    }

    private static void getAndSet(RedisAdvancedClusterCommands<String, String> redis, String prefix)
            throws Use.IncompleteException {
        for (String key : Use.someKeys()) {
            Use.checkValue(key, redis.get(key));
            redis.set(prefix + key, "written");
        }
    }

    private static List<String> scan(RedisAdvancedClusterCommands<String, String> redis) {
        return ScanIterator.scan(
                        redis, ScanArgs.Builder.matches(Use.LASTING_PATTERN).limit(BATCH))
                .stream()
                .toList();
    }

    private static Use.Round subscribe(
            RedisClusterClient client, BiConsumer<String, String> publish, boolean isSharded, Hearing hearing) {
        StatefulRedisClusterPubSubConnection<String, String> subscriber = client.connectPubSub();
        subscriber.setNodeMessagePropagation(true);
        subscriber.addListener(new RedisPubSubAdapter<>() {
            @Override
            public void message(String channel, String message) {
                hearing.heard(message);
            }

            @Override
            public void smessage(String channel, String message) {
                hearing.heard(message);
            }
        });
        hearing.channels().forEach(isSharded ? subscriber.sync()::ssubscribe : subscriber.sync()::subscribe);
        hearing.check(publish);
        return () -> hearing.check(publish);
    }
}
