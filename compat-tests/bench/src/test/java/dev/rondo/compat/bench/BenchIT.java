package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code ./rondo bench}, too small and too short for its figures to mean anything. */
@Tag("soak")
class BenchIT {
    @Test
    void everyLoadRunsToItsEnd() {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Bench bench = new Bench(new PrintStream(output, true, StandardCharsets.UTF_8));

        int exitCode = Options.of(bench).execute("--megabytes=64", "--rounds=1", "--seconds=0.1", "--warm-up=0");

        String text = output.toString(StandardCharsets.UTF_8);
        assertEquals(0, exitCode, text);
        for (String row : List.of("full cache, gateway", "SET that evicts", "Zipf between scans", "INFO all")) {
            assertTrue(text.contains("| " + row + " | "), text);
        }
    }
}
