package dev.rondo.server.consensus;

import static dev.rondo.server.consensus.HandoverLimit.MAX_HANDOVERS;
import static dev.rondo.server.consensus.HandoverLimit.TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HandoverLimitTest {
    private long nowNs;
    private final HandoverLimit limit = new HandoverLimit(() -> nowNs);

    private long beginAll(int firstGroup) {
        return IntStream.range(firstGroup, firstGroup + 20)
                .filter(limit::tryBegin)
                .count();
    }

    @Test
    void theNextHandoverBeginsWhenOneIsDone() {
        assertEquals(MAX_HANDOVERS, beginAll(0));
        limit.tick(group -> false);
        assertEquals(0, beginAll(20));
        limit.tick(group -> group == 1);
        assertEquals(1, beginAll(20));
    }

    @Test
    void aHandoverThatFailsDoesNotHoldUpOthersForEver() {
        beginAll(0);
        nowNs += TIMEOUT_NS - 1;
        limit.tick(group -> false);
        assertEquals(0, beginAll(20));
        nowNs++;
        limit.tick(group -> false);
        assertEquals(MAX_HANDOVERS, beginAll(20));
    }

    @Test
    void aGroupHasOneHandoverAtATime() {
        assertTrue(limit.tryBegin(7));
        assertFalse(limit.tryBegin(7));
    }
}
