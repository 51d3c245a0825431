package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * ioredis and node-redis, in Node.js: the checks themselves are the scripts of src/test/node. Maven leaves this class
 * out unless it is called with {@code -Dexcluded.tags=none}; {@code ./rondo test all} does so where Node.js and npm are
 * there and can install the clients.
 */
@Tag("node")
class NodeClientsIT {
    private static final int FAILOVER_CHECKS = 5;
    private static final int LEAVE_CHECKS = 2;

    /** A client, its script, and how many checks that has, which must all have run. */
    enum Client {
        IOREDIS("ioredis.mjs", 41, 42),
        NODE_REDIS("node-redis.mjs", 41, 40);

        private final String script;
        private final int plainChecks;
        private final int clusterChecks;

        Client(String script, int plainChecks, int clusterChecks) {
            this.script = script;
            this.plainChecks = plainChecks;
            this.clusterChecks = clusterChecks;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPlainServerIsAsAnyRedis(Client client) {
        try (ServerProcess plain = RondoNodes.plain();
                ClientScript script = ClientScript.inNode(client.script, "plain", List.of(plain))) {
            script.awaitChecks(client.plainChecks);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aClusterIsAsAnyRedisCluster(Client client) {
        try (RondoCluster cluster = RondoCluster.shared();
                ClientScript script = ClientScript.inNode(client.script, "cluster", cluster.nodes())) {
            script.awaitChecks(client.clusterChecks);
        }
    }

    @ParameterizedTest
    @EnumSource
    void clientsGoOnWhenANodeIsKilledAndWhenOneJoins(Client client) {
        try (RondoCluster cluster = RondoCluster.start(3);
                ClientScript script = ClientScript.inNode(client.script, "failover", cluster.nodes())) {
            script.awaitFailover(cluster, FAILOVER_CHECKS);
        }
    }

    /** Not with Raft, which sends no SMIGRATING. */
    @Test
    void nodeRedisFollowsTheNoticesOfANodeThatLeaves() {
        try (RondoCluster cluster = RondoCluster.start(3, "--commit-mode", "async");
                ClientScript script = ClientScript.inNode(Client.NODE_REDIS.script, "leave", cluster.nodes())) {
            script.awaitPoint("writing");
            assertEquals(0, cluster.node(0).stop());
            script.tell("left");
            script.awaitChecks(LEAVE_CHECKS);
        }
    }
}
