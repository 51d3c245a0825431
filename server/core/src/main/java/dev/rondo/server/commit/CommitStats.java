package dev.rondo.server.commit;

import java.util.concurrent.atomic.LongAdder;

/** Counters for INFO about commits that wait for replicas. Thread-safe. */
public final class CommitStats {
    /** Batches of replies that are waiting now. */
    public final LongAdder held = new LongAdder();
    /** Requests answered with NOREPLICAS, because their writes were not confirmed. */
    public final LongAdder refused = new LongAdder();
    /** Requests answered normally without a confirmation of their writes, because the rules allow it. */
    public final LongAdder unconfirmed = new LongAdder();
}
