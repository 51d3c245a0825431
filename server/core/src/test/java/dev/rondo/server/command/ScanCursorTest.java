package dev.rondo.server.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ScanCursorTest {
    @Test
    void aPlainCursorIsASlotAndAPosition() {
        ScanCursor cursor = new ScanCursor(16383, 5, false);
        assertEquals(5 * 16384 + 16383, cursor.number());
        assertEquals(cursor, ScanCursor.of(cursor.number()));
    }

    @Test
    void aGuidedCursorSurvivesTheWayThroughTheGateway() {
        ScanCursor cursor = new ScanCursor(7, 1_000_000, true);
        long shown = ScanCursor.unguided(cursor.number());
        assertTrue(shown < 1L << 53, "JavaScript rounds larger numbers");
        assertEquals(7, ScanCursor.slotOf(shown));
        assertEquals(cursor, ScanCursor.of(ScanCursor.guided(shown)));
        assertEquals(new ScanCursor(0, 0, true), ScanCursor.of(ScanCursor.guided(0)));
    }

    @Test
    void theCursorOfAnotherProcessStartsTheSlotAgain() {
        long ours = new ScanCursor(7, 1_000_000, true).number();
        long others = ours ^ 1L << 14;
        assertEquals(new ScanCursor(7, 0, true), ScanCursor.of(others));
    }
}
