package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class ContestTest {
    private static final String SPIN = "while :; do :; done";

    private final List<String> order = new ArrayList<>();

    /** Each of its turns is one request that takes as long as the turn. */
    private record SlowGenerator(Target target, List<String> order) implements Generator {
        @Override
        public Turn takeTurn(double seconds) {
            order.add(target.name());
            long startNs = System.nanoTime();
            Awaitility.await()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> System.nanoTime() - startNs > seconds * 1e9);
            return new Turn(1, (System.nanoTime() - startNs) / 1e9);
        }

        @Override
        public boolean isFilled() {
            return true;
        }

        @Override
        public Figures takeFigures() {
            return new Figures(0, 0, Double.NaN);
        }

        @Override
        public void close() {}
    }

    private static Target shell(String name, String script) {
        Path folder = ServerProcess.newFolder(name);
        return Target.of(name, new ServerProcess(name, Target.HOST, 0, folder, List.of("sh", "-c", script)).launch());
    }

    /** A JVM that compiles is as busy in the breaks as this shell. */
    @Test
    void processorTimeInTheBreaksDoesNotCount() {
        try (Target busy = shell("busy", SPIN)) {
            Work work = new Contest(3, 0.05)
                    .measureWarm(List.of(new SlowGenerator(busy, order)), 0, busy.processes())
                    .get(0)
                    .total();

            assertTrue(work.server().seconds() < work.seconds() + 0.3, work::toString);
        }
    }

    @Test
    void aChildCountsWhileItRuns() {
        try (Target parent = shell("parent", "(while kill -0 $$; do :; done) & wait")) {
            Awaitility.await().until(() -> ProcessorTime.secondsOf(parent.processes()) > 0.1);
        }
    }

    @Test
    void theOrderOfTurnsIsReversedInEachRound() {
        try (Target first = shell("a", "read line");
                Target second = shell("b", "read line")) {
            List<Generator> generators = List.of(new SlowGenerator(first, order), new SlowGenerator(second, order));

            new Contest(3, 0.01).measureWarm(generators, 0, List.of());

            assertEquals("ab" + "ab" + "ba" + "ab", String.join("", order)); // the first two warm up
        }
    }

    @Test
    void moreProcessorTimeThanTheCoresHaveIsRefused() {
        Work work = new Work(2468, 1, new ProcessorTime.Use(2468 * 2215e-6, 0, 0), 0, 0);

        assertThrows(IllegalStateException.class, () -> work.requirePossible(2));
        assertEquals(work, work.requirePossible(6));
    }

    @Test
    void aCompilerThreadThatEndsTakesNoTimeAway() {
        var before = new ProcessorTime.Reading(10, Map.of(Path.of("1"), 5.0, Path.of("2"), 1.0), Map.of());
        var after = new ProcessorTime.Reading(14, Map.of(Path.of("2"), 2.0), Map.of(Path.of("3"), 0.5));

        assertEquals(new ProcessorTime.Use(4, 1, 0.5), after.since(before));
    }
}
