package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LapClockTest {
    private static final long ENDED_NS = 5;
    private static final long NOW_NS = 9;

    private final LapClock laps = new LapClock(() -> NOW_NS);

    @BeforeEach
    void endARequest() {
        laps.nextRequest();
        laps.ended(ENDED_NS);
    }

    @Test
    void aRequestBeginsWhereTheOneBeforeHasEnded() {
        laps.nextRequest();
        assertEquals(ENDED_NS, laps.beginNs());
    }

    @Test
    void theClockIsReadAfterARequestThatHasNotReportedItsEnd() {
        laps.nextRequest();
        laps.nextRequest();
        assertEquals(NOW_NS, laps.beginNs());
    }

    @Test
    void theClockIsReadAfterOtherWorkBetweenTwoRequests() {
        laps.otherWork();
        laps.nextRequest();
        assertEquals(NOW_NS, laps.beginNs());
    }

    @Test
    void theClockIsReadAfterAWaitOfTheRequestItself() {
        laps.nextRequest();
        laps.otherWork();
        assertEquals(NOW_NS, laps.beginNs());
    }
}
