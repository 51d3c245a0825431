package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.ServerProcess;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Measures one load on several targets. They take turns, so that all see the same drift in the speed of the machine.
 *
 * @param maxWarmUpSeconds how long to wait for the JIT compilers of a target. Filling the target may take longer
 */
record Contest(int rounds, double maxWarmUpSeconds) {
    /** A target is warm if its compilers have used less than this share of one core in the latest turns. */
    private static final double QUIET_SHARE = 0.05;

    private static final int QUIET_TURNS = 2;

    /**
     * The figures of one target over all its turns. They are sums, since a median would hide garbage collections.
     *
     * @param serverUs processor time of all its processes for each request, in microseconds
     * @param generatorCores the cores that the generator has kept busy
     * @param warmUp its seconds, with a "+" if the compilers were still busy
     */
    record Result(
            String name,
            double perSecond,
            double serverUs,
            Generator.Figures figures,
            long peakMegabytes,
            double generatorCores,
            String warmUp) {}

    /** Returns a result for each generator, and closes the generators. */
    List<Result> run(List<? extends Generator> generators) {
        try {
            List<Score> scores = generators.stream()
                    .map(each -> new Score(each, warmUp(each)))
                    .toList();
            List<Score> order = new ArrayList<>(scores);
            for (int round = 0; round < rounds; round++) {
                order.forEach(Score::takeTurn);
                Collections.reverse(order);
            }
            return scores.stream().map(Score::result).toList();
        } finally {
            generators.forEach(Generator::close);
        }
    }

    private String warmUp(Generator generator) {
        List<ServerProcess> processes = generator.target().processes();
        double seconds = 0;
        int quietTurns = 0;
        do {
            double before = ProcessorTime.secondsOfCompilers(processes);
            double turnSeconds = generator.takeTurn().seconds();
            double compiled = Math.abs(ProcessorTime.secondsOfCompilers(processes) - before); // threads can end
            quietTurns = generator.isFilled() && compiled < QUIET_SHARE * turnSeconds ? quietTurns + 1 : 0;
            seconds += turnSeconds;
        } while (!generator.isFilled() || quietTurns < QUIET_TURNS && seconds < maxWarmUpSeconds);
        generator.takeFigures();
        ProcessorTime.awaitIdleBriefly(processes);
        return Math.round(seconds) + (quietTurns == 0 ? "+" : "");
    }

    private static final class Score {
        private final Generator generator;
        private final String warmUp;
        private long requests;
        private double seconds;
        private double serverSeconds;
        private double generatorSeconds;

        Score(Generator generator, String warmUp) {
            this.generator = generator;
            this.warmUp = warmUp;
        }

        void takeTurn() {
            List<ServerProcess> processes = generator.target().processes();
            double serverBefore = ProcessorTime.secondsOf(processes);
            double generatorBefore = ProcessorTime.secondsOfLoad();
            Generator.Turn turn = generator.takeTurn();
            generatorSeconds += ProcessorTime.secondsOfLoad() - generatorBefore;
            ProcessorTime.awaitIdleBriefly(processes); // work that is left over belongs to this turn
            serverSeconds += ProcessorTime.secondsOf(processes) - serverBefore;
            requests += turn.requests();
            seconds += turn.seconds();
        }

        Result result() {
            return new Result(
                    generator.target().name(),
                    requests / seconds,
                    serverSeconds * 1e6 / requests,
                    generator.takeFigures(),
                    generator.target().peakMegabytes(),
                    generatorSeconds / seconds,
                    warmUp);
        }
    }
}
