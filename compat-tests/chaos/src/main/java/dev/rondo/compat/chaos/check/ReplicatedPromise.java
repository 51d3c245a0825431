package dev.rondo.compat.chaos.check;

import dev.rondo.compat.chaos.fault.Fault;
import dev.rondo.compat.chaos.fault.FaultKind;
import dev.rondo.compat.chaos.scenario.Anomaly;

/**
 * What a commit mode promises in a replicated server.
 *
 * @param lossWindowNs maximum time between the acknowledgement of a write and a fault that may lose it
 */
record ReplicatedPromise(String mode, long lossWindowNs) implements Promise {
    /** How long a primary without a majority may go on, with time for cutting the links on a busy machine. */
    private static final long STEP_DOWN_NS = 3_000_000_000L;

    @Override
    public boolean excuses(Fault fault, KeyLog.Kind use, Op op) {
        return mayLose(fault, op.startNs, op.endNs);
    }

    @Override
    public boolean excuses(Fault fault, Anomaly anomaly) {
        boolean mayLose = mayLose(fault, anomaly.fromNs(), anomaly.toNs());
        return switch (anomaly.broken()) {
            case PROTOCOL -> false;
            case DURABILITY -> mayLose;
            case CURRENT_READS ->
                mayLose
                        || !mode.equals("raft")
                                && isFailure(fault.kind())
                                && fault.touches(anomaly.fromNs(), anomaly.toNs());
        };
    }

    @Override
    public boolean explainsOldValues(FaultKind kind) {
        return isFailure(kind);
    }

    /** Whether the primary can lose its role without an orderly switch. */
    private static boolean isFailure(FaultKind kind) {
        return switch (kind) {
            case STOP, ROLLING_RESTART, JOIN, LEAVE, CLOCK_JUMP -> false;
            default -> true;
        };
    }

    /** Whether the fault may lose a write of this time span. */
    private boolean mayLose(Fault fault, long fromNs, long toNs) {
        FaultKind kind = fault.kind();
        boolean isAllowed =
                switch (mode) {
                    case "async" -> isFailure(kind);
                    case "replica" -> kind == FaultKind.KILL_ALL || kind == FaultKind.POWER_CUT;
                    default -> false;
                };
        long untilNs =
                switch (kind) {
                    case ISOLATE, HALVES, ONE_WAY -> fault.beginNs() + STEP_DOWN_NS;
                    case HANG, PAUSE, BRIDGE, RING, FULL_DISK -> fault.wholeNs();
                    default -> fault.struckNs() + REPLY_SLACK_NS;
                };
        return isAllowed && toNs >= fault.beginNs() - lossWindowNs && fromNs <= untilNs;
    }
}
