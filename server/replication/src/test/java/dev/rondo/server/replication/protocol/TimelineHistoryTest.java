package dev.rondo.server.replication.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class TimelineHistoryTest {
    @Test
    void aChangeBelongsToTheLastBranchThatBeganBeforeIt() {
        TimelineHistory timelines = TimelineHistory.NONE.fork(1, 0).fork(2, 10).fork(3, 10);

        assertEquals(1, timelines.branchOf(10));
        assertEquals(3, timelines.branchOf(11));
        assertEquals("3,a,1,0", timelines.text(), "a branch without changes takes no room");
    }

    @Test
    void oldBranchesAreForgottenSoThatTheTextFitsIntoTheLog() {
        TimelineHistory timelines = TimelineHistory.NONE;
        long first = Long.MAX_VALUE / 2;
        for (int i = 0; i <= 16; i++) {
            timelines = TimelineHistory.parse(timelines.fork(-1L - i, first + i).text());
        }

        assertEquals(TimelineHistory.UNKNOWN, timelines.branchOf(first + 1));
        assertEquals(-2, timelines.branchOf(first + 2));
        assertTrue(timelines.text().length() < 600);
    }

    @Test
    void aDamagedTextIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> TimelineHistory.parse("1,0,2"));
    }
}
