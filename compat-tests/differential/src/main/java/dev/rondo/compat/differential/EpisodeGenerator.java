package dev.rondo.compat.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Draws steps from the chosen families. The same seed gives the same episodes, so that a failure can be reproduced. */
public final class EpisodeGenerator {
    private static final int SECOND_CONNECTION_PERCENT = 3;
    private static final int MOVE_PERCENT = 5;

    private final List<CommandFamily> families;
    private final List<KeyNames> places;
    private final Predicate<Command> leftOut;

    /** Draws from some families, with these key names. */
    public EpisodeGenerator(List<CommandFamily> families, KeyNames keyNames) {
        this(families, List.of(keyNames), command -> false);
    }

    /**
     * Draws from some families, with keys in several places.
     *
     * @param places an episode uses the keys of one place for some steps, and then those of another
     * @param leftOut matches commands that are never played
     */
    EpisodeGenerator(List<CommandFamily> families, List<KeyNames> places, Predicate<Command> leftOut) {
        this.families = List.copyOf(families);
        this.places = List.copyOf(places);
        this.leftOut = leftOut;
    }

    public Step step(RandomGenerator random) {
        return step(families, new Draw(random, places.get(0)));
    }

    private static Step step(List<CommandFamily> families, Draw draw) {
        int connection = draw.percent(SECOND_CONNECTION_PERCENT) ? 1 : 0;
        return new Step(connection, draw.pick(families).draw(draw));
    }

    List<Step> episode(RandomGenerator random, int length) {
        CommandFamily first = families.get(random.nextInt(families.size()));
        List<CommandFamily> company = Families.companyOf(first, families);
        List<Step> steps = new ArrayList<>(length);
        KeyNames place = places.get(0);
        boolean[] inTransaction = new boolean[Step.CONNECTIONS];
        for (int i = 0; i < length; i++) {
            if (random.nextInt(100) < MOVE_PERCENT) {
                place = places.get(random.nextInt(places.size()));
            }
            Step step = step(company, new Draw(random, place));
            while (leftOut.test(step.command())
                    || inTransaction[step.connection()] && step.command().mayLogIn()) {
                step = step(company, new Draw(random, place));
            }
            inTransaction[step.connection()] = step.command().leavesTransactionOpen(inTransaction[step.connection()]);
            steps.add(step);
        }
        return steps;
    }
}
