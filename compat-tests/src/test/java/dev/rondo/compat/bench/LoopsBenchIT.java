package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code ./rondo bench loops}. It knows threads by their names, so this test fails if the event loops are renamed. */
@Tag("in-pairs")
class LoopsBenchIT {
    @Test
    void findsTheLoopsAndTheThreadsOfReplication() {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        LoopsBench bench = new LoopsBench(new PrintStream(output, true, StandardCharsets.UTF_8));

        assertEquals(
                0,
                Options.of(bench).execute("--loads", "REPLICA", "--clusters", "1", "--warm-up", "1", "--rounds", "3"));

        String text = output.toString(StandardCharsets.UTF_8);
        String[] cells = text.substring(text.indexOf("SET with a replica")).split(" \\| ", -1);
        assertNotEquals("0", cells[1], "the time of a loop: " + text);
        assertNotEquals("0", cells[4], "the time of another thread: " + text);
    }
}
