package dev.rondo.compat.checks.promise;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.rondo.compat.checks.fault.Effect;
import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.fault.Faults;
import java.util.stream.Stream;

/**
 * Freezes and slow links only delay messages. A brief delay is no failure.
 *
 * @param limitNs the longest delay for which no node loses its role
 */
record Delays(Faults faults, long limitNs) {
    /** Whether the fault is a delay within the limit, together with other delays at about the same time. */
    boolean isBrief(Fault fault) {
        if (!isDelay(fault) || lengthNs(fault) > limitNs) {
            return false;
        }
        long untilNs = fault.endNs() == Fault.NOT_YET ? Fault.NOT_YET : fault.endNs() + limitNs;
        long othersNs = others(fault, fault.beginNs() - limitNs, untilNs)
                .mapToLong(other -> Math.min(lengthNs(other), limitNs))
                .sum();
        return lengthNs(fault) + othersNs <= limitNs;
    }

    /** How far brief delays may have set replicas back when this fault began. */
    long backlogNs(Fault fault) {
        return others(fault, fault.beginNs() - limitNs, fault.struckNs())
                .filter(this::isBrief)
                .mapToLong(Delays::lengthNs)
                .sum();
    }

    private Stream<Fault> others(Fault fault, long fromNs, long toNs) {
        return faults.overlapping(fault).stream().filter(other -> isDelay(other) && other.isInForce(fromNs, toNs));
    }

    private static boolean isDelay(Fault fault) {
        return fault.effect() == Effect.FREEZE || fault.kind() == FaultKind.SLOW_LINK;
    }

    /** A slow link delays both a request and its reply. */
    private static long lengthNs(Fault fault) {
        if (fault.kind() == FaultKind.SLOW_LINK) {
            return 2 * MILLISECONDS.toNanos(fault.amountMs());
        }
        return fault.endNs() == Fault.NOT_YET ? Long.MAX_VALUE : fault.endNs() - fault.inEffectNs();
    }
}
