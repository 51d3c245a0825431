package dev.rondo.compat.chaos.check;

import dev.rondo.compat.chaos.fault.Fault;
import dev.rondo.compat.chaos.fault.FaultKind;
import dev.rondo.compat.chaos.scenario.Anomaly;

/** What a commit mode allows a fault to do. */
sealed interface Promise permits ShardedPromise, ReplicatedPromise {
    /** Tolerance for replies that were on their way when the fault struck. */
    long REPLY_SLACK_NS = 500_000_000L;

    /** Whether this fault may lose this acknowledged write. */
    boolean excuses(Fault fault, KeyLog.Kind use, Op op);

    /** Whether this fault may cause this anomaly. */
    boolean excuses(Fault fault, Anomaly anomaly);

    /** Whether a read without a quorum may see an older value during such a fault. */
    boolean explainsOldValues(FaultKind kind);
}
