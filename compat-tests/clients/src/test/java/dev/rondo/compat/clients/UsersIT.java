package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisAccessControlException;
import redis.clients.jedis.resps.AccessControlUser;

/** Jedis and Lettuce as users with a password, on a cluster whose nodes have the same users. */
class UsersIT {
    private static RondoCluster cluster;

    @BeforeAll
    static void startClusterWithAUser() {
        cluster = RondoCluster.start(3);
        try (RespConnection connection = cluster.anyNode().connect()) {
            Reply reply = connection.command(
                    "ACL",
                    "SETUSER",
                    "app",
                    "on",
                    ">secret",
                    "~app:*",
                    "%R~shared:*",
                    "+@all",
                    "-@dangerous",
                    "+cluster|nodes",
                    "+cluster|slots",
                    "+cluster|shards",
                    "+info");
            assertEquals(Reply.status("OK"), reply);
        }
    }

    @AfterAll
    static void stopServers() {
        cluster.close();
    }

    @Test
    void theManualChangesUsersAndSettingsOnOneNodeAndSeesThemOnAnother(@TempDir Path folder) throws IOException {
        assertEquals(List.of("OK", "alice", "app", "default", "1"), run("access", "Users", folder));
        assertEquals(
                List.of("OK", "maxmemory-policy", "allkeys-lru"),
                run("configuration", "Settings of the whole cluster", folder));
    }

    @Test
    void theManualChoosesAnEvictionPolicyAndReadsTheHits(@TempDir Path folder) throws IOException {
        assertEquals(List.of("OK"), run("cache", "Choose a policy", folder));
        assertEquals(List.of("OK", "keyspace_hits:0", "keyspace_misses:0"), run("cache", "Compare policies", folder));
    }

    @Test
    void theManualEmptiesOneDatabaseAndKeepsAnother(@TempDir Path folder) throws IOException {
        assertEquals(List.of("OK", "OK", "1", "cached"), run("databases", "Use a database", folder));
        assertEquals(List.of("OK", "OK", "OK", "0", "session"), run("databases", "Empty a database", folder));
    }

    private static List<String> run(String page, String heading, Path folder) throws IOException {
        return new ManualPage("operating/" + page + ".md", folder)
                .replacing("-p 7001", "-p " + cluster.nodes().get(0).port())
                .replacing("-p 7002", "-p " + cluster.nodes().get(1).port())
                .replacing("-p 7003", "-p " + cluster.nodes().get(2).port())
                .run(heading)
                .lines()
                .toList();
    }

    private static JedisClientConfig app(String password) {
        return DefaultJedisClientConfig.builder().user("app").password(password).build();
    }

    private static HostAndPort firstNode() {
        return new HostAndPort("127.0.0.1", cluster.nodes().get(0).port());
    }

    @Test
    void jedisClusterClientServesTheUserWithinItsRules() {
        Set<HostAndPort> seeds = cluster.nodes().stream()
                .map(node -> new HostAndPort("127.0.0.1", node.port()))
                .collect(Collectors.toSet());
        try (RedisClusterClient client = RedisClusterClient.create(seeds, "app", "secret")) {
            for (int i = 0; i < 100; i++) {
                assertEquals("OK", client.set("app:" + i, "value"));
            }
            assertNull(client.get("shared:1"));
            assertThrows(JedisAccessControlException.class, () -> client.set("shared:1", "value"));
            assertThrows(JedisAccessControlException.class, () -> client.get("other"));
        }
    }

    @Test
    void jedisIsToldThatThePasswordIsWrong() {
        assertThrows(JedisAccessControlException.class, () -> {
            try (Jedis client = new Jedis(firstNode(), app("guess"))) {
                client.ping();
            }
        });
    }

    @Test
    void jedisReadsTheDescriptionOfAUser() {
        try (Jedis admin = new Jedis(firstNode())) {
            AccessControlUser user = admin.aclGetUser("app");
            assertTrue(user.getFlags().contains("on"));
            assertEquals("~app:* %R~shared:*", user.getKeys());
            assertTrue(user.getCommands().startsWith("+@all -@dangerous"));
            admin.aclLogReset();
            assertThrows(JedisAccessControlException.class, () -> new Jedis(firstNode(), app("guess")).close());
            assertEquals("auth", admin.aclLog().get(0).getReason());
        }
    }

    @Test
    void lettuceClusterClientServesTheUserWithinItsRules() {
        RedisURI uri = RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(cluster.nodes().get(0).port())
                .withAuthentication("app", "secret")
                .build();
        var client = io.lettuce.core.cluster.RedisClusterClient.create(uri);
        try (StatefulRedisClusterConnection<String, String> connection = client.connect()) {
            RedisAdvancedClusterCommands<String, String> commands = connection.sync();
            for (int i = 0; i < 100; i++) {
                assertEquals("OK", commands.set("app:" + i, "value"));
            }
            RedisCommandExecutionException refusal =
                    assertThrows(RedisCommandExecutionException.class, () -> commands.get("other"));
            assertEquals("NOPERM No permissions to access a key", refusal.getMessage());
        } finally {
            client.shutdown(Duration.ZERO, Duration.ofSeconds(5));
        }
    }
}
