package dev.rondo.compat.simulation.cluster;

import dev.rondo.compat.simulation.kernel.Limits;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/** Draws each limit when a node first asks for it. All orders of magnitude are equally likely. */
final class DrawnLimits implements Limits {

    private final SplittableRandom random;
    private final Timeline timeline;
    private final Map<String, Integer> drawn = new HashMap<>();

    DrawnLimits(SplittableRandom random, Timeline timeline) {
        this.random = random;
        this.timeline = timeline;
    }

    @Override
    public int limit(String name, int usual, int least) {
        return drawn.computeIfAbsent(name, any -> {
            double share = random.nextDouble() * random.nextDouble(); // mostly small
            int value = (int) Math.min(usual, least * StrictMath.pow((double) usual / least, share));
            timeline.note(name + " is " + value);
            return value;
        });
    }
}
