package dev.rondo.server.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ScanCursorTest {
    private static final TableCursor FAR = new TableCursor(1_000_000, 0);

    /** The same cursor, as another process gives it. */
    private static long foreign(ScanCursor cursor) {
        return cursor.number() ^ 1L << 14;
    }

    @Test
    void aCursorSurvivesTheWayToTheClient() {
        ScanCursor cursor = new ScanCursor(16383, FAR, false);
        assertEquals(cursor, ScanCursor.of(cursor.number()));
        assertEquals(new ScanCursor(0, TableCursor.START, false), ScanCursor.of(0));
    }

    @Test
    void aGuidedCursorSurvivesTheWayThroughTheGateway() {
        ScanCursor cursor = new ScanCursor(7, FAR, true);
        long shown = ScanCursor.unguided(cursor.number());
        assertTrue(shown < 1L << 53, "JavaScript rounds larger numbers");
        assertEquals(7, ScanCursor.slotOf(shown));
        assertEquals(cursor, ScanCursor.of(ScanCursor.guided(shown)));
        assertEquals(new ScanCursor(0, TableCursor.START, true), ScanCursor.of(ScanCursor.guided(0)));
    }

    @Test
    void aScanOfOneNodeCanGoOnAsAGuidedOne() {
        long shown = new ScanCursor(7, FAR, false).number();
        assertEquals(new ScanCursor(7, FAR, true), ScanCursor.of(ScanCursor.guided(shown)));
    }

    @Test
    void theCursorOfAnotherProcessStartsTheSlotAgain() {
        TableCursor again = new TableCursor(0, 1);
        assertEquals(new ScanCursor(7, again, true), ScanCursor.of(foreign(new ScanCursor(7, FAR, true))));
        assertEquals(new ScanCursor(7, again, false), ScanCursor.of(foreign(new ScanCursor(7, FAR, false))));
    }

    @Test
    void aScanThatAlwaysMeetsAnotherProcessGoesOnInTheEnd() {
        ScanCursor cursor = new ScanCursor(7, FAR, false);
        for (int i = 0; i < TableCursor.MAX_RESTARTS; i++) {
            cursor = ScanCursor.of(foreign(cursor));
            assertEquals(0, cursor.withinSlot().position());
            cursor = cursor.at(7, 5);
        }
        assertEquals(5, ScanCursor.of(foreign(cursor)).withinSlot().position());
        assertEquals(0, ScanCursor.of(foreign(cursor.at(8, 5))).withinSlot().position(), "each slot counts anew");
    }
}
