package dev.rondo.compat.clients.changes.uses;

import dev.rondo.compat.clients.changes.Use;
import dev.rondo.examples.ClusterLettuceApp;
import java.time.Duration;
import java.util.List;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Spring Data Redis on Lettuce. */
public final class SpringOnLettuceUses implements Use.Library {
    private final boolean hasSettings;

    /** @param hasSettings whether Lettuce has the settings of the manual */
    public SpringOnLettuceUses(boolean hasSettings) {
        this.hasSettings = hasSettings;
    }

    @Override
    public Use open(String action, List<Integer> ports, String prefix) {
        var client = LettuceClientConfiguration.builder().shutdownQuietPeriod(Duration.ZERO);
        if (hasSettings) {
            client.clientOptions(ClusterLettuceApp.options()).commandTimeout(LettuceUses.COMMAND_TIMEOUT);
        }
        LettuceConnectionFactory connections = new LettuceConnectionFactory(SpringCache.nodes(ports), client.build());
        connections.setEagerInitialization(true);
        connections.afterPropertiesSet();
        return Use.of(SpringCache.of(action, connections, prefix), connections::destroy);
    }
}
