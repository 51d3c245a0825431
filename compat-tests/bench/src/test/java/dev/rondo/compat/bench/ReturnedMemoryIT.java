package dev.rondo.compat.bench;

import static org.awaitility.Awaitility.await;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReturnedMemoryIT {
    private static final int KEYS = 50_000;
    private static final String VALUE = "x".repeat(10_000);

    @Test
    void theProcessShrinksByMostOfTheDataThatHasGone() {
        try (RondoCluster cluster = RondoCluster.startAsUsersDo(1, "--save", "")) {
            ServerProcess node = cluster.node(0);
            Pipelines.fill(node, KEYS, 10, number -> List.of("SET", "key:" + number, VALUE));
            long goalBytes = node.residentBytes() - 3L * KEYS * VALUE.length() / 4;

            node.ask("FLUSHALL");
            node.ask("MEMORY", "PURGE"); // spares the test ten seconds

            await().atMost(Duration.ofSeconds(60)).until(() -> node.residentBytes() < goalBytes);
        }
    }
}
