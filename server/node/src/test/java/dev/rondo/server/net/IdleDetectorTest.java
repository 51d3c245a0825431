package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class IdleDetectorTest {
    private long work;
    private long nowNs;
    private final IdleDetector detector = new IdleDetector(() -> work, () -> nowNs);

    private boolean after(long ns, long moreWork) {
        nowNs += ns;
        work += moreWork;
        return detector.getAsBoolean();
    }

    @Test
    void itBeginsAfterACalmPeriod() {
        assertFalse(after(IdleDetector.PERIOD_NS, 1000));
        assertFalse(after(IdleDetector.PERIOD_NS / 2, 0));
        assertTrue(after(IdleDetector.PERIOD_NS / 2, IdleDetector.MAX_WORK_PER_PERIOD));
    }

    @Test
    void itEndsAsSoonAsClientsAreBack() {
        assertTrue(after(IdleDetector.PERIOD_NS, 0));
        assertFalse(after(1, IdleDetector.MAX_WORK_PER_PERIOD + 1));
        assertFalse(after(IdleDetector.PERIOD_NS, 0));
        assertTrue(after(IdleDetector.PERIOD_NS, 0));
    }
}
