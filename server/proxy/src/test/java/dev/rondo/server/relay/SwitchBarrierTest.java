package dev.rondo.server.relay;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.dispatch.PauseGate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SwitchBarrierTest {
    private static final long TERM = 7;

    private final PauseGate pauseGate = new PauseGate();
    private final List<Runnable> timeouts = new ArrayList<>();
    private final SwitchBarrier barrier = new SwitchBarrier(pauseGate, (delayMs, task) -> {
        timeouts.add(task);
        return new CompletableFuture<>();
    });

    private void leadIn(long term) {
        barrier.begins(new Epoch(NodeRuntime.system(), null, term), term);
    }

    @Test
    void requestsWaitUntilTheLastSessionHasArrived() {
        barrier.announced(TERM, 20_000);
        leadIn(TERM + 1);

        assertTrue(barrier.arrived(TERM));
        barrier.expect(TERM, 2);
        assertFalse(pauseGate.isOpen());
        assertTrue(barrier.arrived(TERM));
        assertTrue(pauseGate.isOpen());
    }

    @Test
    void aSessionIsRefusedAfterTheTimeout() {
        barrier.announced(TERM, 20_000);
        leadIn(TERM + 1);

        timeouts.forEach(Runnable::run);

        assertTrue(pauseGate.isOpen());
        assertFalse(barrier.arrived(TERM));
    }

    @Test
    void aSessionIsRefusedIfAnotherNodeMayHaveServedInBetween() {
        barrier.announced(TERM, 20_000);
        leadIn(TERM + 2);

        assertTrue(pauseGate.isOpen());
        assertFalse(barrier.arrived(TERM));
    }

    @Test
    void aNoticeThatComesAfterTheElectionPausesNobody() {
        leadIn(TERM + 1);
        barrier.announced(TERM, 20_000);

        assertTrue(pauseGate.isOpen());
        assertFalse(barrier.arrived(TERM));
    }

    @Test
    void aSwitchThatIsGivenUpLeavesNoPause() {
        barrier.announced(TERM, 20_000);
        barrier.expect(TERM, 0);
        assertTrue(pauseGate.isOpen());

        leadIn(TERM + 1);
        assertTrue(pauseGate.isOpen());
    }
}
