package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Connections;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;

/**
 * Keeps the nodes at their memory limit with fillers: large keys with a distant deadline. The policy may evict only
 * these. So the keys of all other clients check the eviction too.
 */
final class Evictions implements Scenario {
    static final int FILLER_BYTES = 16 * 1024;

    private static final String FILLING = "x".repeat(FILLER_BYTES);
    private static final String DEADLINE = " EX 86400";
    private static final int MAX_FIRST_FILLERS = 20_000;
    /** So many fillers in a row are written before the client looks whether an old one is evicted. */
    private static final int BATCH = 8;

    private final Context context;
    private final Connections connections;
    private final String prefix;
    private int fillers;

    Evictions(Context context) {
        this.context = context;
        this.connections = context.connect();
        this.prefix = context.newPrefix();
    }

    /** Fills the cluster until it evicts. */
    @Override
    public void prepare() {
        for (int i = 1; i <= MAX_FIRST_FILLERS; i++) {
            fill();
            if (i % BATCH == 0 && Reply.integer(0).equals(readOldFiller().reply())) {
                return;
            }
        }
    }

    @Override
    public List<Round> play() {
        String key = context.newKey();
        Exchange set = Pipeline.ask(connections, key, "SET " + key + " 1" + DEADLINE);
        Exchange keep = Pipeline.ask(connections, key, context.pick(List.of("PERSIST " + key, "SET " + key + " 2")));
        fill();
        fill();
        return List.of(new EvictionRound(set, keep, readOldFiller()));
    }

    private void fill() {
        String key = prefix + fillers;
        if (Pipeline.ask(connections, key, "SET " + key + " " + FILLING + DEADLINE)
                .isAcknowledged()) {
            fillers++;
        }
    }

    /** Reads one of the oldest eighth. */
    private Exchange readOldFiller() {
        String key = prefix + context.random.nextInt(1 + fillers / 8);
        return Pipeline.ask(connections, key, "STRLEN " + key);
    }
}
