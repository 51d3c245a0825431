package dev.rondo.compat.clients.changes.uses;

import dev.rondo.compat.clients.changes.Use;
import java.util.List;
import java.util.Objects;
import org.springframework.cache.Cache;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/** Fills a cache of Spring, clears it, and checks that it is empty. */
record SpringCache(Cache cache) implements Use.Round {
    private static final List<String> ENTRIES = Use.names("entry", 24);

    static SpringCache of(String action, RedisConnectionFactory connections, String name) {
        if (!action.equals("cache, `clear()`")) {
            throw new IllegalArgumentException(action);
        }
        return new SpringCache(
                Objects.requireNonNull(RedisCacheManager.create(connections).getCache(name)));
    }

    static RedisClusterConfiguration nodes(List<Integer> ports) {
        return new RedisClusterConfiguration(
                ports.stream().map(port -> "127.0.0.1:" + port).toList());
    }

    @Override
    public void run() throws Use.IncompleteException {
        ENTRIES.forEach(entry -> cache.put(entry, "value"));
        cache.clear();
        long left = ENTRIES.stream().filter(entry -> cache.get(entry) != null).count();
        if (left > 0) {
            throw new Use.IncompleteException(left + " entries have outlived clear()", true);
        }
    }
}
