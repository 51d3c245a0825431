package dev.rondo.compat.clients;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import dev.rondo.compat.testkit.RepositoryRoot;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.protocol.ProtocolVersion;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.UnifiedJedis;

/** Four libraries make their calls for modules, on a single server and on a cluster, in RESP2 and RESP3. */
class ModulesIT {
    private static final String HOST = "127.0.0.1";
    private static final int CHECKS_PER_PROTOCOL = 2;

    private static RondoCluster cluster;
    private static ServerProcess plain;

    @BeforeAll
    static void startServers() {
        cluster = RondoCluster.shared();
        plain = RondoNodes.plain();
    }

    @AfterAll
    static void stopServers() {
        cluster.close();
        plain.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"RESP2", "RESP3"})
    void jedisMakesItsCalls(RedisProtocol protocol) {
        var config = DefaultJedisClientConfig.builder()
                .protocol(protocol)
                .timeoutMillis(30_000)
                .build();
        try (UnifiedJedis single = RedisClient.builder()
                        .hostAndPort(HOST, plain.port())
                        .clientConfig(config)
                        .build();
                UnifiedJedis sharded = RedisClusterClient.builder()
                        .nodes(Set.of(new HostAndPort(HOST, cluster.node(0).port())))
                        .clientConfig(config)
                        .build()) {
            String prefix = "{jedis" + protocol + "}";
            for (UnifiedJedis client : List.of(single, sharded)) {
                JsonCalls.withJedis(client, prefix);
                FilterCalls.withJedis(client, prefix);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void lettuceMakesItsCalls(ProtocolVersion protocol) {
        var options = ClusterClientOptions.builder().protocolVersion(protocol).build();
        try (var single = io.lettuce.core.RedisClient.create(RedisURI.create(HOST, plain.port()));
                var sharded = io.lettuce.core.cluster.RedisClusterClient.create(
                        single.getResources(),
                        RedisURI.create(HOST, cluster.node(0).port()))) {
            single.setOptions(options);
            sharded.setOptions(options);
            String prefix = "{lettuce" + protocol + "}";
            for (var client : List.of(single.connect().sync(), sharded.connect().sync())) {
                JsonCalls.withLettuce(client, prefix);
                FilterCalls.withLettuce(client, prefix);
            }
        }
    }

    @Test
    @Tag("node")
    void nodeRedisMakesItsCalls() {
        try (ClientScript script =
                ClientScript.start("node", "node", "modules.mjs", portOf(plain), portOf(cluster.node(0)))) {
            script.awaitChecks(2 * CHECKS_PER_PROTOCOL);
        }
    }

    @Test
    @Tag("python")
    void redisPyMakesItsCalls() {
        runRedisPy(ChildProcessBuilder.PYTHON, "2");
    }

    /** Debian's redis-py has no RESP3. {@code ./rondo test all} installs a newer one. */
    @Test
    @Tag("resp3")
    void aNewerRedisPyMakesItsCallsInBothProtocols() {
        runRedisPy(RepositoryRoot.find().resolve("target/redis-py/bin/python3").toString(), "2", "3");
    }

    private static void runRedisPy(String python, String... protocols) {
        ChildProcessBuilder program =
                ClientScript.program("python", python, "modules.py", portOf(plain), portOf(cluster.node(0)));
        program.command().addAll(List.of(protocols));
        try (ClientScript script = ClientScript.start(program)) {
            script.awaitChecks(protocols.length * CHECKS_PER_PROTOCOL);
        }
    }

    private static String portOf(ServerProcess server) {
        return Integer.toString(server.port());
    }
}
