package dev.rondo.server.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.RondoServer;
import dev.rondo.server.WireClient;
import dev.rondo.server.config.StartException;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/** A test class as users write it. */
@RondoTest(form = Form.SHARDED, nodes = 2, directives = "maxmemory 100mb")
class RondoTestTest {
    private final LocalCluster cluster;

    RondoTestTest(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void visitsSurviveTheirNode() throws StartException {
        try (RedisClusterClient redis = RedisClusterClient.create(HostAndPort.from(cluster.address()))) {
            redis.set("visits", "1");
            RondoServer first = cluster.primaryOf("visits");
            cluster.kill(first);
            assertEquals(2, redis.incr("visits"));
            assertNotSame(first, cluster.primaryOf("visits"));
            cluster.add();
            assertEquals(2, cluster.nodes().size());
            redis.flushAll();
            assertNull(redis.get("visits"));
        }
    }

    @Test
    void allNodesFollowTheDirectives() {
        for (RondoServer node : cluster.nodes()) {
            try (WireClient client = WireClient.to(node.port())) {
                assertTrue(String.valueOf(client.call("CONFIG", "GET", "maxmemory"))
                        .contains("104857600"));
            }
        }
    }

    @Nested
    class Inner {
        @Test
        void sharesTheClusterOfItsClass(LocalCluster same) {
            assertSame(cluster, same);
        }
    }

    /** A superclass without the annotation. */
    abstract static class WithNestedTests {
        abstract LocalCluster expected();

        @Nested
        class Inherited {
            @Test
            void sharesTheClusterOfTheSubclass(LocalCluster same) {
                assertSame(expected(), same);
            }
        }
    }

    @Nested
    @RondoTest
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class Plain extends WithNestedTests {
        private final LocalCluster own;

        Plain(LocalCluster own) {
            this.own = own;
        }

        @Override
        LocalCluster expected() {
            return own;
        }

        @Test
        void hasAServerOfItsOwn(LocalCluster same) {
            assertSame(own, same);
            assertNotSame(cluster, own);
            try (WireClient client = WireClient.to(own.primaryOf("a").port())) {
                assertEquals("OK", client.call("MSET", "a", "1", "b", "2"));
            }
        }
    }

    @Nested
    @RondoTest(form = Form.REPLICATED, directives = "commit-mode raft")
    class Replicated {
        @Test
        void keepsItsKeysWhenThePrimaryIsKilled(LocalCluster group) {
            try (WireClient client = WireClient.to(group.port())) {
                assertEquals("OK", client.call("MSET", "a", "1", "b", "2"));
                assertNotEquals(group.primary().port(), group.port());
            }
            group.kill(group.primary());
            try (WireClient client = WireClient.to(group.primary().port())) {
                assertEquals(List.of("1", "2"), client.call("MGET", "a", "b"));
            }
        }
    }
}
