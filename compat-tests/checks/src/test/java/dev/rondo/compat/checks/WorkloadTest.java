package dev.rondo.compat.checks;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.runtime.NodeRuntime;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WorkloadTest {
    private final NodeRuntime runtime = NodeRuntime.system();

    private static Workload.Client client(Runnable first, Runnable step) {
        return new Workload.Client("client", first, step, () -> 0, () -> {});
    }

    @Test
    void noStepRunsDuringAPause() {
        AtomicInteger begun = new AtomicInteger();
        AtomicInteger ended = new AtomicInteger();
        Runnable step = () -> {
            begun.incrementAndGet();
            runtime.pause(100_000);
            ended.incrementAndGet();
        };
        try (Workload workload = Workload.start(runtime, Collections.nCopies(4, client(() -> {}, step)))) {
            for (int i = 0; i < 3; i++) {
                int before = ended.get();
                await().until(() -> ended.get() > before);
                workload.pause();
                assertEquals(ended.get(), begun.get());
                workload.resume();
            }
            workload.pause();
        }
    }

    @Test
    void aClientThatFailsAtOnceIsReportedAndBlocksNothing() {
        RuntimeException accident = new IllegalStateException("broken");
        Runnable fail = () -> {
            throw accident;
        };
        Workload workload = Workload.start(runtime, List.of(client(fail, () -> {})));
        workload.close();

        assertEquals(List.of(accident), workload.takeAccidents());
    }
}
