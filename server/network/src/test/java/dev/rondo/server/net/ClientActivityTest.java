package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ClientActivityTest {
    private final ClientActivity activity = new ClientActivity();
    private final AtomicInteger calls = new AtomicInteger();

    @Test
    void aUseIsTakenOnce() {
        activity.note();
        activity.note();

        assertTrue(activity.takeUse());
        assertFalse(activity.takeUse());
    }

    @Test
    void onlyTheFirstUseOfAnIdleConnectionIsReported() {
        assertTrue(activity.takeUse());
        activity.awaitUse(calls::incrementAndGet);
        assertEquals(0, calls.get());

        activity.note();
        assertTrue(activity.takeUse());
        activity.note();

        assertEquals(1, calls.get());
    }

    @Test
    void aUseRightAfterTheLastLookIsNotLost() {
        assertTrue(activity.takeUse());
        activity.note();

        activity.awaitUse(calls::incrementAndGet);

        assertEquals(1, calls.get());
    }
}
