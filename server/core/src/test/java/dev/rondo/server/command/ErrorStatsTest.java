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
        stats.count("EXECABORT");
        assertEquals(Map.of("ERR", 2L, "EXECABORT", 1L), stats.counts());
    }

    @Test
    void neitherManyNorLongCodesAreKept() {
        stats.count("x".repeat(65) + " y");
        assertEquals(Map.of(), stats.counts());
        for (int i = 0; i < 1000; i++) {
            stats.count("CODE" + i);
        }
        assertEquals(128, stats.counts().size());
    }
}
