package dev.rondo.compat.clients.changes.uses;

import dev.rondo.compat.clients.changes.Use;
import java.util.List;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

/** Spring Data Redis on Jedis. */
public final class SpringOnJedisUses implements Use.Library {
    @Override
    public Use open(String action, List<Integer> ports, String prefix) {
        JedisConnectionFactory connections = new JedisConnectionFactory(SpringCache.nodes(ports));
        connections.afterPropertiesSet();
        return Use.of(SpringCache.of(action, connections, prefix), connections::destroy);
    }
}
