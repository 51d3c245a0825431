package shop;

import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode.NodeFlag;
import java.time.Duration;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Connects as a cluster client that follows restarts, crashes and new nodes. It uses Lettuce, because Spring on Jedis
 * fails at a node that Jedis does not know yet. To use it:
 *
 * <pre>--spring.profiles.active=cluster --spring.data.redis.cluster.nodes=127.0.0.1:7001,127.0.0.1:7002</pre>
 */
@Configuration
@Profile("cluster")
class WithoutGateway {
    @Bean
    LettuceConnectionFactory connections(@Value("${spring.data.redis.cluster.nodes}") List<String> nodes) {
        ClusterClientOptions options = ClusterClientOptions.builder()
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .enablePeriodicRefresh(Duration.ofSeconds(1))
                        .build())
                .nodeFilter(node -> !node.is(NodeFlag.FAIL)) // otherwise clear() fails while a node is away
                .validateClusterNodeMembership(false)
                .build();
        return new LettuceConnectionFactory(
                new RedisClusterConfiguration(nodes),
                LettuceClientConfiguration.builder()
                        .clientOptions(options)
                        .commandTimeout(Duration.ofSeconds(2))
                        .build());
    }
}
