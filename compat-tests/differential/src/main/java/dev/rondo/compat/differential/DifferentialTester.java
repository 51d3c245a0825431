package dev.rondo.compat.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Plays random episodes on a model and a candidate, until enough commands are compared or enough differences are found.
 */
public final class DifferentialTester {
    private static final int EPISODE_LENGTH = 1000;

    private final EpisodeRunner runner;
    private final EpisodeGenerator generator;
    private final int episodeLength;

    public DifferentialTester(EpisodeRunner runner, EpisodeGenerator generator) {
        this(runner, generator, EPISODE_LENGTH);
    }

    DifferentialTester(EpisodeRunner runner, EpisodeGenerator generator, int episodeLength) {
        this.episodeLength = episodeLength;
        this.runner = runner;
        this.generator = generator;
    }

    /**
     * The results of a run.
     *
     * @param commands number of compared commands
     * @param differences one text for each distinct difference, with a minimised episode and its seed
     * @param explained how often each known difference occurred, by reason
     */
    public record Result(long commands, List<String> differences, Map<String, Integer> explained) {}

    /** Compares at least {@code commands} commands. Stops early after {@code maxDifferences} distinct differences. */
    public Result run(long seed, long commands, int maxDifferences) {
        Map<String, String> bySubject = new TreeMap<>();
        long compared = 0;
        for (long episode = 0; compared < commands && bySubject.size() < maxDifferences; episode++) {
            List<Step> steps = generator.episode(new SplittableRandom(seed + episode), episodeLength);
            Optional<Mismatch> mismatch = runner.play(steps);
            if (mismatch.isPresent() && !bySubject.containsKey(mismatch.get().subject())) {
                String minimised =
                        new Minimiser(runner).minimise(steps, mismatch.get()).toString();
                bySubject.put(mismatch.get().subject(), "seed " + (seed + episode) + ": " + minimised);
            }
            compared += mismatch.map(Mismatch::stepIndex).orElse(steps.size());
        }
        return new Result(compared, new ArrayList<>(bySubject.values()), runner.explained());
    }
}
