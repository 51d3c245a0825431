package dev.rondo.server.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** Errors that only scripts can cause must not fill the memory. */
class ErrorStatsTest {
    private final ErrorStats stats = new ErrorStats();

    @Test
    void errorsAreCountedByTheirFirstWord() {
        stats.count("ERR one");
        stats.count("ERR two");
        stats.count("EXECABORT three");
        stats.count("four");
        assertEquals(Map.of("ERR", 3L, "EXECABORT", 1L), stats.counts());
    }

    @Test
    void neitherManyNorLongCodesAreKept() {
        stats.count("x".repeat(31) + " y");
        assertEquals(Map.of("ERR", 1L), stats.counts());
        for (int i = 0; i < 1000; i++) {
            stats.count("CODE" + i + " text");
        }
        assertEquals(128, stats.counts().size());
    }
}
