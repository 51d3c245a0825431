package dev.rondo.compat.checks;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** When an old value of a register is explained by a write that came late. */
class KeyLogTest {
    private final KeyLog log = new KeyLog(KeyLog.Kind.RESTING, "key");
    private final Op write = log.begin(1, false, 0);

    @Test
    void anUnansweredWriteMayOverwriteOnlyWritesThatFollowItSoon() {
        write.status = Op.Status.UNKNOWN;

        assertTrue(log.mayComeLate(1L, write.startNs + KeyLog.MAX_DELAY_NS));
        assertFalse(log.mayComeLate(1L, write.startNs + KeyLog.MAX_DELAY_NS + 1));
        assertFalse(log.mayComeLate(2L, write.startNs));
        assertFalse(log.mayComeLate(null, write.startNs));
    }

    @Test
    void anAcknowledgedWriteNeverComesLate() {
        write.status = Op.Status.ACKNOWLEDGED;

        assertFalse(log.mayComeLate(1L, write.startNs));
    }
}
