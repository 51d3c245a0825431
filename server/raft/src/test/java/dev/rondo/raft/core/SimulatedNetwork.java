package dev.rondo.raft.core;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Delays, reorders, loses and doubles messages, and cuts links in one direction or both. */
public final class SimulatedNetwork {
    private static final int PER_MILLE = 1000;
    private static final int USUAL_DELAY = 5;
    private static final int LONG_DELAY = 400;

    private record Link(long from, long to) {}

    private final Timeline time;
    private final RandomGenerator random;
    private final Set<Link> cuts = new HashSet<>();
    private int lossPerMille;
    private int delayPerMille;
    private int doublePerMille;

    public SimulatedNetwork(Timeline time, RandomGenerator random) {
        this.time = time;
        this.random = random;
        lossPerMille = random.nextInt(100);
        delayPerMille = random.nextInt(100);
        doublePerMille = random.nextInt(100);
    }

    /**
     * Sends something from a node to another one.
     *
     * @param delivery runs if it arrives, and perhaps twice
     */
    public void send(long from, long to, Runnable delivery) {
        if (happens(lossPerMille)) {
            return;
        }
        deliverLater(new Link(from, to), delivery);
        if (happens(doublePerMille)) {
            deliverLater(new Link(from, to), delivery);
        }
    }

    private void deliverLater(Link link, Runnable delivery) {
        int delay = 1 + random.nextInt(happens(delayPerMille) ? LONG_DELAY : USUAL_DELAY);
        time.after(delay, () -> {
            if (!cuts.contains(link)) {
                delivery.run();
            }
        });
    }

    private boolean happens(int perMille) {
        return random.nextInt(PER_MILLE) < perMille;
    }

    /** Cuts some links between the nodes, and heals all others. */
    public void cut(List<Long> nodes) {
        cuts.clear();
        int kind = random.nextInt(5);
        long victim = nodes.get(random.nextInt(nodes.size()));
        long side = random.nextLong(); // one bit for each node
        for (long from : nodes) {
            for (long to : nodes) {
                boolean isCut = switch (kind) {
                    case 0 -> from == victim || to == victim;
                    case 1 -> from == victim; // it hears everything and is not heard
                    case 2 -> from != victim && to != victim; // all others reach only this one
                    case 3 -> (side >> from & 1) != (side >> to & 1);
                    default -> random.nextInt(3) == 0;
                };
                if (isCut) {
                    cuts.add(new Link(from, to));
                }
            }
        }
    }

    /** Cuts all links of a node, and heals all others. */
    public void isolate(long node, List<Long> others) {
        cuts.clear();
        for (long other : others) {
            cuts.add(new Link(node, other));
            cuts.add(new Link(other, node));
        }
    }

    public void heal() {
        cuts.clear();
    }

    /** Ends all faults. */
    public void calm() {
        heal();
        lossPerMille = 0;
        delayPerMille = 0;
        doublePerMille = 0;
    }
}
