package dev.rondo.compat.checks;

import dev.rondo.compat.checks.fault.Fault;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;

/**
 * The registers that the probes write, each in its own range of slots. They show when the slots accept writes.
 * Thread-safe.
 */
public final class Probes {
    /** A probe that sends nothing for longer has been paused. */
    private static final long MAX_GAP_NS = 1_500_000_000L;

    private final List<KeyLog> logs;

    Probes(List<KeyLog> logs) {
        this.logs = List.copyOf(logs);
    }

    List<KeyLog> logs() {
        return logs;
    }

    /** Whether each probe got a write accepted that began after this time. */
    public boolean areServedSince(long sinceNs) {
        return logs.stream().allMatch(log -> isServedSince(log, sinceNs));
    }

    private static boolean isServedSince(KeyLog log, long sinceNs) {
        Op last = log.lastAcknowledged();
        return last != null && last.startNs > sinceNs;
    }

    /** The longest time in this span for which a probe tried in vain to get its first write accepted. */
    long outageNs(long fromNs, long untilNs) {
        return logs.stream()
                .mapToLong(log -> outageNs(log, fromNs, untilNs))
                .max()
                .orElse(0);
    }

    private static long outageNs(KeyLog log, long fromNs, long untilNs) {
        long outageNs = 0;
        long countedNs = fromNs;
        for (Op op : log.ops()) {
            if (op.endNs < fromNs) {
                continue;
            }
            if (op.startNs >= untilNs) {
                break;
            }
            countedNs = op.startNs - countedNs > MAX_GAP_NS ? op.startNs : countedNs;
            outageNs += Math.min(op.endNs, untilNs) - countedNs;
            countedNs = op.endNs;
            if (op.isAcknowledged()) {
                break;
            }
        }
        return outageNs;
    }

    /** The longest time in ms from the end of the fault until a probe got a write accepted. */
    double servedAgainMs(Fault fault) {
        return logs.stream().mapToDouble(log -> servedAgainMs(log, fault)).max().orElse(0);
    }

    private static double servedAgainMs(KeyLog log, Fault fault) {
        return log.ops().stream()
                .filter(op -> op.isAcknowledged() && op.endNs >= fault.endNs())
                .findFirst()
                .map(op -> (op.endNs - fault.endNs()) / 1e6)
                .orElse(Double.POSITIVE_INFINITY);
    }

    /** What the slowest probe was told after the end of the fault: the first of each run of equal answers. */
    String slowestAfter(Fault fault) {
        KeyLog slowest = Collections.max(logs, Comparator.comparingDouble(log -> servedAgainMs(log, fault)));
        StringJoiner text = new StringJoiner(", ");
        String last = "";
        for (Op op : slowest.ops()) {
            if (op.status == Op.Status.PENDING || op.endNs < fault.endNs()) {
                continue;
            }
            String answer = (op.isAcknowledged() ? "OK" : op.trouble) + " at node " + op.node;
            if (!answer.equals(last)) {
                text.add(answer + " after " + (op.endNs - fault.endNs()) / 1_000_000 + " ms");
            }
            if (op.isAcknowledged()) {
                break;
            }
            last = answer;
        }
        return text.toString();
    }
}
