package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;

import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** A node with the heap that the JVM chooses on a machine with 256 GB. The test uses hardly any of this memory. */
class LargeHeapIT {
    @Test
    void anIdleNodeStopsCollectingGarbage() {
        try (ServerProcess node = RondoNodes.asUsersDoWithHeap("64g")) {
            AtomicReference<String> last = new AtomicReference<>();
            await().during(Duration.ofSeconds(3)).atMost(Duration.ofSeconds(30)).until(() -> {
                String now = collections(node);
                return now.equals(last.getAndSet(now));
            });
        }
    }

    private static String collections(ServerProcess node) {
        String statistics = node.ask("MEMORY", "MALLOC-STATS").asText();
        return statistics.substring(statistics.indexOf("Collections"));
    }
}
