package dev.rondo.compat.clients;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * redis-py: the checks themselves are the script of src/test/python. Maven leaves this class out unless it is called
 * with {@code -Dexcluded.tags=none}; {@code ./rondo test all} does so where there is a Python that has redis-py.
 */
@Tag("python")
class PythonClientIT {
    private static final String SCRIPT = "redis_py.py";
    private static final int PLAIN_CHECKS = 10;
    private static final int CLUSTER_CHECKS = 12;
    private static final int FAILOVER_CHECKS = 3;

    @Test
    void aPlainServerIsAsAnyRedis() {
        try (ServerProcess plain = RondoNodes.plain();
                ClientScript script = ClientScript.inPython(SCRIPT, "plain", List.of(plain))) {
            script.awaitChecks(PLAIN_CHECKS);
        }
    }

    @Test
    void aClusterIsAsAnyRedisClusterAndTheClientGoesOnWhenANodeIsKilledAndWhenOneJoins() {
        try (RondoCluster cluster = RondoCluster.start(3)) {
            try (ClientScript script = ClientScript.inPython(SCRIPT, "cluster", cluster.nodes())) {
                script.awaitChecks(CLUSTER_CHECKS);
            }
            try (ClientScript script = ClientScript.inPython(SCRIPT, "failover", cluster.nodes())) {
                script.awaitFailover(cluster, FAILOVER_CHECKS);
            }
        }
    }
}
