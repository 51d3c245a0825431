package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./rondo profile}. It knows stages by the names of classes, so this test fails if one of them is renamed. */
@Tag("soak")
class ProfileIT {
    @Test
    void everyStageOfARequestTakesTime(@TempDir Path folder) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Profile profile = new Profile(new PrintStream(output, true, StandardCharsets.UTF_8));

        int exitCode = Options.of(profile)
                .execute(
                        "--tests",
                        "LPUSH", // unlike SET, it allocates its arguments
                        "--depths",
                        "2",
                        "--warm-up",
                        "1",
                        "--requests",
                        "40000",
                        "--out",
                        folder.toString());

        assertEquals(0, exitCode);
        String text = output.toString(StandardCharsets.UTF_8);
        String time = text.substring(0, text.indexOf("Allocation"));
        for (String stage : List.of("read", "decode", "gates", "slot", "write", "event loop")) {
            assertTrue(time.contains("| " + stage + " | "), text);
        }
        assertTrue(text.substring(time.length()).contains("| decode | "), text);
        assertTrue(Files.exists(folder.resolve("lpush-depth2-time-node1.txt")));
    }
}
