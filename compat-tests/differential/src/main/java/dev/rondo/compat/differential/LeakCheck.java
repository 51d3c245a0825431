package dev.rondo.compat.differential;

import static org.awaitility.Awaitility.await;

import dev.rondo.compat.testkit.ServerProcess;
import java.time.Duration;
import java.util.List;

/** Finds records that no key refers to. The garbage collector can't free them. */
final class LeakCheck {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private LeakCheck() {}

    /** Flushes the nodes, and fails unless their slabs become empty. */
    static void flushAndCheck(List<ServerProcess> nodes) {
        await("empty slabs after FLUSHALL").atMost(PATIENCE).untilAsserted(() -> {
            nodes.forEach(node -> node.ask("FLUSHALL")); // each time, because a slot may be on its way to another node
            for (ServerProcess node : nodes) {
                String memory = node.ask("INFO", "memory").asText();
                if (memory.lines().noneMatch("slab_record_bytes:0"::equals)) {
                    throw new AssertionError(node + " still has records:\n" + memory);
                }
            }
        });
    }
}
