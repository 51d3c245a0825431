package dev.rondo.compat.simulation.bus;

import dev.rondo.compat.simulation.network.Host;
import dev.rondo.compat.simulation.network.Network;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.LinkCut;
import dev.rondo.runtime.Copies;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** The connections of one channel to the others. Each has the faults of the network, and the cuts of an operator. */
final class BusLinks {

    /** The time after which a lost message is sent again. */
    private static final long RETRANSMIT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** One of so many messages waits for up to {@link #LATE_NS}, as behind a busy thread of JGroups. */
    private static final int LATE_ODDS = 40;

    private static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final SimulatedGroupChannel own;
    private final Network network;
    private final Map<Member, LinkCut> cuts = new LinkedHashMap<>();

    /** The size of a message that the network loses, by receiver. Nothing overtakes it on its connection. */
    private final Map<Host, Integer> jams = new HashMap<>();

    BusLinks(SimulatedGroupChannel own, Network network) {
        this.own = own;
        this.network = network;
    }

    void cut(Member other, LinkCut cut) {
        heal(other.id());
        cuts.put(other, cut);
    }

    boolean heal(NodeId other) {
        return cuts.keySet().removeIf(each -> each.id().equals(other));
    }

    Map<Member, LinkCut> cuts() {
        return Copies.mapOf(cuts);
    }

    private boolean isCut(Host other, Predicate<LinkCut> direction) {
        return cuts.entrySet().stream()
                .anyMatch(each -> each.getKey().host().equals(other.name()) && direction.test(each.getValue()));
    }

    /** Whether a small message would arrive now. */
    boolean reaches(SimulatedGroupChannel to) {
        return network.passes(own.host, to.host, jams.getOrDefault(to.host, 0))
                && (cuts.isEmpty() || !isCut(to.host, LinkCut::cutsOutgoing))
                && (to.links.cuts.isEmpty() || !to.links.isCut(own.host, LinkCut::cutsIncoming));
    }

    /** Whether the other channel would answer a question now. */
    boolean isAnsweredBy(SimulatedGroupChannel other) {
        return other.isRunning() && reaches(other) && other.links.reaches(own);
    }

    /**
     * Runs an action in the receiver's process when a message has arrived there.
     *
     * @param isRepeated tells after each loss whether the message is sent again
     */
    void send(Address to, int bytes, BooleanSupplier isRepeated, Runnable arrival) {
        Host target = to.channel().host;
        jams.computeIfPresent(target, (same, size) -> network.passes(own.host, target, size) ? null : size);
        if (reaches(to.channel()) && !network.passes(own.host, target, bytes)) {
            jams.put(target, bytes);
        }
        if (reaches(to.channel())) {
            SplittableRandom random = network.scheduler().random();
            long delayNs = random.nextInt(LATE_ODDS) == 0 ? random.nextLong(LATE_NS) : 0;
            to.channel().after(delayNs + network.latencyNs(own.host, target), () -> {
                if (to.isInUse()) {
                    arrival.run();
                }
            });
        } else if (isRepeated.getAsBoolean()) {
            own.after(RETRANSMIT_NS, () -> send(to, bytes, isRepeated, arrival));
        }
    }
}
