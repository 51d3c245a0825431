package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import java.util.EnumSet;
import java.util.Set;

/** The scenarios that a run can have. */
public enum ScenarioKind {
    /** Several commands on one key in one write. */
    PIPELINES(40),
    /** Transactions after WATCH, while another connection changes a watched key. */
    WATCHES(1),
    /** Clients that wait in BRPOP and BLMOVE. */
    QUEUES(10),
    /** RPUSH to one list at all nodes, and so on both sides of a split. */
    PUSHES(5),
    /** KEYS and SCAN right after writes. */
    LISTINGS(4),
    /** MSET and MGET over several slots. Sets {@code cross-slot-transactions}, which the other scenarios use too. */
    CROSS_SLOT(4),
    /** EVAL and EVALSHA of a script that writes two keys. */
    SCRIPTS(10),
    /** Keys with a deadline, which are read before and after it on all copies. */
    EXPIRIES(2),
    /** Large keys with a deadline, which keep the nodes at {@code maxmemory}. The other keys must stay. */
    EVICTIONS(10),
    /** DBSIZE and FLUSHALL right after writes. No other client may run meanwhile. */
    FLUSHES(10);

    private final int perSecond;

    ScenarioKind(int perSecond) {
        this.perSecond = perSecond;
    }

    /** How often a client plays the scenario in a second, at most. */
    public int perSecond() {
        return perSecond;
    }

    /** The scenarios that this form and commit mode support, except for {@link #EVICTIONS}. */
    public static Set<ScenarioKind> usualFor(Form form, Mode mode) {
        boolean hasCrossSlot = form != Form.SHARDED || mode == Mode.RAFT;
        return EnumSet.complementOf(hasCrossSlot ? EnumSet.of(EVICTIONS) : EnumSet.of(EVICTIONS, CROSS_SLOT));
    }

    Scenario create(Context context) {
        return switch (this) {
            case PIPELINES -> new Pipelines(context);
            case WATCHES -> new Watches(context);
            case QUEUES -> new Queues(context);
            case PUSHES -> new Pushes(context);
            case LISTINGS -> new Listings(context);
            case CROSS_SLOT -> new CrossSlotWrites(context);
            case SCRIPTS -> new Scripts(context);
            case EXPIRIES -> new Expiries(context);
            case EVICTIONS -> new Evictions(context);
            case FLUSHES -> new Flushes(context);
        };
    }
}
