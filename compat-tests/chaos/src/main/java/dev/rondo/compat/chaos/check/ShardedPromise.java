package dev.rondo.compat.chaos.check;

import dev.rondo.compat.chaos.fault.Fault;
import dev.rondo.compat.chaos.fault.FaultKind;
import dev.rondo.compat.chaos.scenario.Anomaly;

/**
 * What a commit mode promises for acknowledged writes in a sharded cluster.
 *
 * @param mayLoseLastWrites whether a node acknowledges writes that only it has, which a crash or a split may lose
 * @param mayLoseWritesOfASplit whether writes on one side of a split may win against those on the other side
 * @param lossWindowNs maximum time between the acknowledgement of a write and a fault that may lose it
 */
record ShardedPromise(boolean mayLoseLastWrites, boolean mayLoseWritesOfASplit, long lossWindowNs) implements Promise {

    /**
     * In a split, a write loses against a later write to the same key on the other side. But a register has only one
     * client, so its last write is the latest everywhere.
     */
    @Override
    public boolean excuses(Fault fault, KeyLog.Kind use, Op op) {
        boolean beforeOrAt =
                op.endNs >= fault.beginNs() - lossWindowNs && op.endNs <= fault.struckNs() + REPLY_SLACK_NS;
        return switch (fault.kind().cost()) {
            case NOTHING -> false;
            case LAST_WRITES_OF_THE_VICTIM ->
                mayLoseWrites(fault.kind())
                        && beforeOrAt
                        && (op.node == Op.UNKNOWN_NODE || fault.victims().contains(op.node));
            case WRITES_OF_THE_SPLIT ->
                mayLoseWrites(fault.kind())
                        && (!use.isRegister() || fault.clocksDisagree())
                        && op.endNs >= fault.beginNs() - lossWindowNs
                        && op.startNs <= fault.wholeNs();
        };
    }

    @Override
    public boolean explainsOldValues(FaultKind kind) {
        return kind.cost() != FaultKind.Cost.NOTHING;
    }

    @Override
    public boolean excuses(Fault fault, Anomaly anomaly) {
        boolean isSuspended =
                switch (anomaly.broken()) {
                    case PROTOCOL -> false;
                    case DURABILITY -> mayLoseWrites(fault.kind());
                    // Where two nodes can serve a slot, clients can read old data, and writes that will not last.
                    case CURRENT_READS -> mayLoseWritesOfASplit && explainsOldValues(fault.kind());
                };
        return isSuspended && fault.touches(anomaly.fromNs(), anomaly.toNs() + (mayLoseLastWrites ? lossWindowNs : 0));
    }

    /** In mode {@code replica}, a node that is cut off alone acknowledges nothing. So the other side must win. */
    private boolean mayLoseWrites(FaultKind kind) {
        return switch (kind.cost()) {
            case NOTHING -> false;
            case LAST_WRITES_OF_THE_VICTIM -> mayLoseLastWrites;
            case WRITES_OF_THE_SPLIT -> kind.cutsOffOneNode() ? mayLoseLastWrites : mayLoseWritesOfASplit;
        };
    }
}
