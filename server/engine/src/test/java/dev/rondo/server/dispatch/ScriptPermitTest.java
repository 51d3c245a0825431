package dev.rondo.server.dispatch;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ScriptPermitTest {
    @Test
    void theNextScriptOfAThreadDoesNotOvertakeAThreadThatWaits() throws Exception {
        ScriptPermit permit = new ScriptPermit(NodeRuntime.system(), true);
        assertTrue(permit.tryAcquire(0));
        FutureTask<Boolean> replication = new FutureTask<>(() -> permit.tryAcquire(60_000));
        Thread thread = new Thread(replication);
        thread.start();
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);

        permit.release();
        assertFalse(permit.tryAcquire(0));
        assertTrue(replication.get());
    }
}
