package dev.rondo.server.bootstrap;

import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.engine.Housekeeping;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshot of a single server that a signal has told to stop. As in Redis, the server does not end without it. */
record SnapshotBeforeStop(CoreParts core) {
    private static final Logger log = LoggerFactory.getLogger(SnapshotBeforeStop.class);

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    /**
     * Returns when the keys are saved and writes are paused, or when the server stops for another reason. After a
     * failure, the server serves until the next attempt. The JVM delivers no second signal that could ask for one.
     */
    void saveUntilDone(BooleanSupplier isStopping) {
        PauseGate gate = core.engine.pauseGate();
        AtomicBoolean isSaving = new AtomicBoolean();
        core.engine.housekeeping().every(Housekeeping.TICK_MS, () -> {
            if (isSaving.get()) { // the snapshot waits for scripts, and only those that have written must end well
                core.engine.scripts().killOverdue();
            }
        });
        while (!isStopping.getAsBoolean()) {
            gate.pause(PauseGate.Cause.SHUTDOWN, PauseGate.Mode.WRITE, Long.MAX_VALUE);
            isSaving.set(true);
            try {
                core.storage.saveLast();
                return;
            } catch (IOException | RuntimeException | Error e) {
                if (isStopping.getAsBoolean()) {
                    return;
                }
                log.error(
                        "The keys could not be saved, so the server goes on. It stops when a later attempt succeeds."
                                + " SHUTDOWN NOSAVE stops it without the changes since the last snapshot: {}",
                        e.toString());
            }
            isSaving.set(false);
            gate.unpause(PauseGate.Cause.SHUTDOWN);
            long retryAtNs = core.runtime.nanoTime() + RETRY_NS;
            while (!isStopping.getAsBoolean() && core.runtime.nanoTime() - retryAtNs < 0) {
                core.runtime.pause(TimeUnit.MILLISECONDS.toNanos(Housekeeping.TICK_MS));
            }
        }
    }
}
