package dev.rondo.compat.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a crash has left is the work of the first writes, or it is noticed. */
class CrashComparisonTest {
    private static final int WRITES = 500;

    private final CrashKeys keys = new CrashKeys("c:", 0, new SplittableRandom(1));
    private final List<CrashWrite> writes =
            Stream.generate(keys::next).limit(WRITES).toList();

    private Map<String, String> after(int count) {
        Map<String, String> values = new HashMap<>();
        writes.subList(0, count).forEach(write -> write.applyTo(values));
        return values;
    }

    @Test
    void theNumberOfWritesIsRecognised() {
        for (int count = 0; count <= WRITES; count++) {
            int present = CrashComparison.present(Map.of(), writes, after(count));
            assertEquals(after(count), after(present));
            assertTrue(
                    present >= count, "a later write can undo others, but an earlier one is never taken for the last");
        }
    }

    @Test
    void aMissingWriteInTheMiddleIsNoticed() {
        Map<String, String> found = after(WRITES);
        found.put("c:count", "1");
        assertEquals(-1, CrashComparison.present(Map.of(), writes, found));
        String closest = CrashComparison.closest(Map.of(), writes, found);
        assertTrue(closest.startsWith("after write " + WRITES) && closest.contains("c:count=expected"), closest);
    }
}
