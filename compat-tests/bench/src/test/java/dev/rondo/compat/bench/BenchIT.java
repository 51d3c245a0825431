package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code ./rondo bench}, too small and too short for its figures to mean anything. */
@Tag("soak")
class BenchIT {
    private static final List<String> SHORT =
            List.of("--megabytes=64", "--keys=1000", "--rounds=1", "--seconds=0.1", "--cold=0.1", "--warm-up=0");
    private static final String PATH = System.getenv("PATH");

    @TempDir
    Path folder;

    private String run(String searchPath, String... arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Bench bench = new Bench(new PrintStream(output, true, StandardCharsets.UTF_8), searchPath);
        List<String> all = new ArrayList<>(SHORT);
        all.add("--chart=" + folder.resolve("chart.svg"));
        all.addAll(List.of(arguments));

        int exitCode = Options.of(bench).execute(all.toArray(String[]::new));

        String text = output.toString(StandardCharsets.UTF_8);
        assertEquals(0, exitCode, text);
        return text;
    }

    private static void assertHas(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @ParameterizedTest
    @EnumSource
    void eachFormRunsItsLoadsToTheirEnd(Form form) {
        String text = run(PATH, form.toString());

        assertHas("| " + form.usualTrials().get(0).title() + ", cold | Rondo | ", text);
        form.usualTrials().forEach(trial -> assertHas("| " + trial.title() + " | Rondo | ", text));
    }

    @Test
    void otherLoadsCanBeChosen() throws IOException {
        assertHas("| SET that evicts, ", run(PATH, "single", "--loads=eviction"));
        assertHas("| full cache, gateway | ", run(PATH, "sharded", "--loads=cache:gateway"));
        assertHas(">full cache, gateway<", Files.readString(folder.resolve("chart.svg")));
    }

    @Test
    void missingPeersAreSkippedWithASentence() {
        String text = run("/missing", "replicated-raft", "--loads=set:library");

        assertHas("is not compared with Valkey. The PATH has neither valkey-server nor redis-server.", text);
        assertHas("is not compared with etcd. The PATH has no etcd.", text);
    }

    @Test
    void theFurtherTablesArePrinted() {
        assertHas("| Zipf between scans | ", run(PATH, "policies"));
        assertHas("| INFO all | ", run(PATH, "info"));
        assertHas("| JSON.GET, depth 1 | ", run(PATH, "json"));
        assertHas("| BGSAVE: slowest write, ms | ", run(PATH, "scale", "single", "1000"));
        assertHas("| refill of an empty node, s | ", run(PATH, "scale", "replicated", "20000"));
    }
}
