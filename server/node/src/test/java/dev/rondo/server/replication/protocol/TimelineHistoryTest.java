package dev.rondo.server.replication.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class TimelineHistoryTest {
    @Test
    void aChangeBelongsToTheLastBranchThatBeganBeforeIt() {
        TimelineHistory lineage = TimelineHistory.NONE.fork(1, 0).fork(2, 10).fork(3, 10);

        assertEquals(1, lineage.branchOf(10));
        assertEquals(3, lineage.branchOf(11));
        assertEquals("3,a,1,0", lineage.text(), "a branch without changes takes no room");
    }

    @Test
    void oldBranchesAreForgottenSoThatTheTextFitsIntoTheLog() {
        TimelineHistory lineage = TimelineHistory.NONE;
        long first = Long.MAX_VALUE / 2;
        for (int i = 0; i <= 16; i++) {
            lineage = TimelineHistory.parse(lineage.fork(-1L - i, first + i).text());
        }

        assertEquals(TimelineHistory.UNKNOWN, lineage.branchOf(first + 1));
        assertEquals(-2, lineage.branchOf(first + 2));
        assertTrue(lineage.text().length() < 600);
    }

    @Test
    void aDamagedTextIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> TimelineHistory.parse("1,0,2"));
    }
}
