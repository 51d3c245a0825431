package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.ServerProcess;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Measures one load on several targets. They take turns, so that all see the same drift in the speed of the machine.
 *
 * <p>Requests and processor time are counted over the same span: the turn. A JVM goes on compiling in the break after
 * its turn. That time belongs to no request.
 */
record Contest(int rounds, double turnSeconds) {
    /** A target is warm if its compilers have used less than this share of one core in the latest turns. */
    private static final double QUIET_SHARE = 0.05;

    private static final int QUIET_TURNS = 2;
    /** The longest break after a turn. Work that is left over would slow down the next server. */
    private static final Duration MAX_BREAK = Duration.ofMillis(500);

    /**
     * Measures a target that has just started. It gets one turn, since a break would give its compilers time.
     *
     * @param running the processes of all targets
     */
    static Result measureCold(Generator generator, double seconds, List<ServerProcess> running) {
        return result(generator, List.of(measureTurn(generator, seconds, running)), "");
    }

    /**
     * Warms up each target, and returns their results in the same order.
     *
     * @param maxWarmUpSeconds how long to wait for the JIT compilers of a target. Filling the target may take longer
     * @param running the processes of all targets
     */
    List<Result> measureWarm(List<Generator> generators, double maxWarmUpSeconds, List<ServerProcess> running) {
        List<Score> scores = generators.stream()
                .map(each -> new Score(each, warmUp(each, maxWarmUpSeconds), new ArrayList<>()))
                .toList();
        List<Score> order = new ArrayList<>(scores);
        for (int round = 0; round < rounds; round++) {
            order.forEach(each -> each.turns.add(measureTurn(each.generator, turnSeconds, running)));
            Collections.reverse(order);
        }
        return scores.stream()
                .map(each -> result(each.generator, each.turns, each.warmUp))
                .toList();
    }

    private record Score(Generator generator, String warmUp, List<Work> turns) {}

    /**
     * Runs a load until its data is there and the compilers are quiet. Those of this JVM count too, since a cold
     * generator slows down its target. Returns the seconds as {@link Result#warmUp} has them.
     */
    String warmUp(Generator generator, double maxSeconds) {
        List<ServerProcess> processes = generator.target().processes();
        CompilationMXBean ownCompiler = ManagementFactory.getCompilationMXBean();
        double seconds = 0;
        int quietTurns = 0;
        do {
            ProcessorTime.Reading before = ProcessorTime.read(processes);
            long ownBeforeMs = ownCompiler.getTotalCompilationTime();
            double lastSeconds = generator.takeTurn(turnSeconds).seconds();
            double compiled = ProcessorTime.read(processes).since(before).compilerSeconds()
                    + (ownCompiler.getTotalCompilationTime() - ownBeforeMs) / 1000.0;
            quietTurns = generator.isFilled() && compiled < QUIET_SHARE * lastSeconds ? quietTurns + 1 : 0;
            seconds += lastSeconds;
        } while (!generator.isFilled() || quietTurns < QUIET_TURNS && seconds < maxSeconds);
        generator.takeFigures();
        ProcessorTime.awaitIdleBriefly(processes, MAX_BREAK);
        return Math.round(seconds) + (quietTurns == 0 ? "+" : "");
    }

    private static Work measureTurn(Generator generator, double seconds, List<ServerProcess> running) {
        List<ServerProcess> own = generator.target().processes();
        List<ServerProcess> others =
                running.stream().filter(each -> !own.contains(each)).toList();
        double othersBefore = ProcessorTime.secondsOf(others);
        ProcessorTime.Reading before = ProcessorTime.read(own);
        double generatorBefore = ProcessorTime.secondsOfLoad();
        Generator.Turn turn = generator.takeTurn(seconds);
        double generatorSeconds = ProcessorTime.secondsOfLoad() - generatorBefore;
        ProcessorTime.Use use = ProcessorTime.read(own).since(before);
        double othersSeconds = ProcessorTime.secondsOf(others) - othersBefore;

        ProcessorTime.awaitIdleBriefly(own, MAX_BREAK);
        return new Work(turn.requests(), turn.seconds(), use, generatorSeconds, othersSeconds)
                .requirePossible(Runtime.getRuntime().availableProcessors());
    }

    private static Result result(Generator generator, List<Work> turns, String warmUp) {
        Target target = generator.target();
        return new Result(target.name(), turns, generator.takeFigures(), target.peakMegabytes(), warmUp);
    }
}
