package dev.rondo.server.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.ScanCursor.Kind;
import org.junit.jupiter.api.Test;

class ScanCursorTest {
    @Test
    void aPlainCursorIsASlotAndAPosition() {
        ScanCursor cursor = new ScanCursor(16383, 5, Kind.PLAIN);
        assertEquals(5 * 16384 + 16383, cursor.number());
        assertEquals(cursor, ScanCursor.of(cursor.number(), false));
    }

    @Test
    void aGuidedCursorSurvivesTheWayThroughTheGateway() {
        ScanCursor cursor = new ScanCursor(7, 1_000_000, Kind.GUIDED);
        long shown = ScanCursor.unguided(cursor.number());
        assertTrue(shown < 1L << 53, "JavaScript rounds larger numbers");
        assertEquals(7, ScanCursor.slotOf(shown));
        assertEquals(cursor, ScanCursor.of(ScanCursor.guided(shown), true));
        assertEquals(new ScanCursor(0, 0, Kind.GUIDED), ScanCursor.of(ScanCursor.guided(0), true));
    }

    @Test
    void theCursorOfAnotherProcessStartsTheSlotAgain() {
        long ours = new ScanCursor(7, 1_000_000, Kind.GUIDED).number();
        long others = ours ^ 1L << 14;
        assertEquals(new ScanCursor(7, 0, Kind.GUIDED), ScanCursor.of(others, true));
    }

    @Test
    void aScanOfOneNodeCanGoOnAsAGuidedOneAndInAnotherProcess() {
        long shown = new ScanCursor(7, 5, Kind.OF_NODE).number();
        assertEquals(new ScanCursor(7, 5, Kind.OF_NODE), ScanCursor.of(shown, true));
        assertEquals(new ScanCursor(7, 5, Kind.GUIDED), ScanCursor.of(ScanCursor.guided(shown), true));
        assertEquals(new ScanCursor(7, 0, Kind.OF_NODE), ScanCursor.of(shown ^ 1L << 14, true));
    }
}
