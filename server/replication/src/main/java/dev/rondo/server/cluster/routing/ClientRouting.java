package dev.rondo.server.cluster.routing;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotState.Phase;
import dev.rondo.server.replication.state.SlotStates;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides where clients are redirected for a slot: to its primary in the newest table, or to the node that has taken
 * the slot over since. If that node is gone, clients are redirected to its successor, which lets them wait until the
 * next table makes it the primary. So a client that asks right after a crash is not sent to the dead node, and need not
 * ask again.
 *
 * <p>A node counts as gone from the moment its sockets close. This ends when it answers, or 3 s after it left the view.
 * By then there is a table without it, unless this node can't hear the nodes that make the tables. In mode
 * {@code raft} it also ends when the node is heard again: it can lead groups while it is outside the view.
 * Thread-safe.
 */
public final class ClientRouting {
    static final long GONE_NS = 3_000_000_000L;

    /**
     * What clients are told about slots and nodes. All event loops share it, so nobody may change its lists.
     *
     * @param served the ranges of slots and their nodes
     * @param members the members; those that are gone are left out if all their slots have successors
     */
    public record Layout(List<ServedRange> served, List<Member> members, ReplicaNodes replicas) {}

    /** A layout without handovers, and what it was computed from. */
    private record Kept(SlotTable table, Set<Identity> gone, Layout layout) {}

    private final Member self;
    private final Supplier<SlotTable> table;
    private final SlotStates states;
    private final BiPredicate<NodeId, Long> wasHeardAfter;
    private final LongSupplier nanoTime;
    private final ReportedHandovers handovers = new ReportedHandovers();
    private final Map<Boolean, Kept> kept = new ConcurrentHashMap<>(); // for clients with and without TLS
    private List<Member> reachable = List.of(); // guarded by this
    private final Map<Identity, Long> leftAtNs = new HashMap<>(); // guarded by this
    private Set<Identity> suspects = Set.of(); // guarded by this
    private volatile Set<Identity> gone = Set.of();

    /** @param wasHeardAfter see {@link SlotAuthority#wasHeardAfter} */
    public ClientRouting(
            Member self,
            Supplier<SlotTable> table,
            SlotStates states,
            BiPredicate<NodeId, Long> wasHeardAfter,
            LongSupplier nanoTime) {
        this.self = self;
        this.table = table;
        this.states = states;
        this.wasHeardAfter = wasHeardAfter;
        this.nanoTime = nanoTime;
    }

    // ---- events ----

    public void tableChanged(SlotTable previous, SlotTable next) {
        handovers.tableChanged(previous, next);
    }

    /** Called when another node reports that it has taken the slot over. */
    public void taken(Identity by, int slot) {
        handovers.served(by, slot);
    }

    /** Called when the reachable members change. */
    public synchronized void viewChanged(List<Member> members) {
        reachable.forEach(member -> leftAtNs.putIfAbsent(Identity.of(member), nanoTime.getAsLong()));
        members.forEach(member -> leftAtNs.remove(Identity.of(member)));
        reachable = members;
        lookWhoIsGone();
    }

    /** Called when the set of members with closed sockets changes. */
    public synchronized void suspected(Set<Identity> members) {
        suspects = members;
        lookWhoIsGone();
    }

    /**
     * Updates the set of members that are gone. Must be called regularly. If the set changes, requests that wait for a
     * successor are checked again.
     */
    public synchronized void lookWhoIsGone() {
        if (leftAtNs.isEmpty() && suspects.isEmpty() && gone.isEmpty()) {
            return;
        }
        long nowNs = nanoTime.getAsLong();
        leftAtNs.values().removeIf(atNs -> nowNs - atNs >= GONE_NS);
        leftAtNs.entrySet().removeIf(left -> wasHeardAfter.test(left.getKey().id(), left.getValue()));
        Set<Identity> next = new HashSet<>(leftAtNs.keySet());
        next.addAll(suspects);
        if (!next.equals(gone)) {
            gone = next;
            states.releaseParked();
        }
    }

    // ---- answers ----

    /** Whether a member is not known to be gone. */
    public boolean isPresent(Member member) {
        Set<Identity> now = gone;
        return now.isEmpty() || !now.contains(Identity.of(member));
    }

    /** Whether a member of the table is gone. Otherwise, no slot has a successor. */
    public boolean isAnyoneGone(SlotTable of) {
        return !gone.isEmpty() && !of.members().stream().allMatch(this::isPresent);
    }

    /** Visits the slots whose primary in the newest table is gone. Clients are told of successors that may not come. */
    public void forEachSlotOfGone(IntConsumer visitor) {
        if (gone.isEmpty()) {
            return;
        }
        for (SlotTable.Range range : table.get().ranges()) {
            if (!range.owners().isEmpty() && !isPresent(range.owners().get(0))) {
                IntStream.rangeClosed(range.first(), range.last()).forEach(visitor);
            }
        }
    }

    /** Whether any slot has no node that serves it or is about to. */
    public boolean lacksSlots() {
        return table.get().ranges().stream()
                .anyMatch(range -> range.owners().stream().noneMatch(this::isPresent)
                        && !states.of(range.first()).slot().isServed());
    }

    /** The member that serves the slot or is about to, as far as this node knows; null if the slot is lost. */
    public @Nullable Member servedBy(int slot) {
        Member primary = primary(slot);
        return primary == null || isPresent(primary)
                ? primary
                : ServedRanges.withSuccessor(table.get().owners(slot), primary, this::isPresent)
                        .get(0);
    }

    /** Whether clients are redirected to another node for this slot. */
    public boolean isElsewhere(int slot) {
        Member owner = servedBy(slot);
        return owner != null && !owner.id().equals(self.id());
    }

    private @Nullable Member primary(int slot) {
        SlotTable now = table.get();
        Member handedTo = states.of(slot).handover().newOwner();
        Member newOwner = handedTo == null ? handovers.servedBy(now, slot) : now.member(handedTo.id());
        return newOwner != null ? newOwner : now.primary(slot);
    }

    /** Whether the slot's primary is gone, and this node is about to serve the slot in its place. */
    public boolean isSuccessor(int slot) {
        if (gone.isEmpty()) {
            return false;
        }
        Member primary = primary(slot);
        Member successor = primary == null || isPresent(primary) ? null : servedBy(slot);
        return successor != null && successor.id().equals(self.id());
    }

    /**
     * The slots and nodes as clients see them. In a large cluster this takes many milliseconds of an event loop, and
     * all clients ask after a crash. So the answer is kept while no slot is being handed over.
     */
    @SuppressWarnings("ReferenceEquality") // each change makes a new object
    public Layout layout(boolean withTls) {
        SlotTable now = table.get();
        Set<Identity> goneNow = gone;
        if (!states.inHandover().isEmpty() || handovers.addsTo(now)) {
            return layout(now, ranges(now), withTls);
        }
        Kept last = kept.get(withTls);
        if (last == null || last.table != now || last.gone != goneNow) {
            List<SlotTable.Range> ranges = ServedRanges.of(now, new BitSet(), slot -> null, this::isPresent);
            last = new Kept(now, goneNow, layout(now, ranges, withTls));
            kept.put(withTls, last);
        }
        return last.layout;
    }

    /** Replicas in this node's zone come first, because clients often ask a near node. */
    private Layout layout(SlotTable now, List<SlotTable.Range> ranges, boolean withTls) {
        Member announced = now.member(self.id());
        String zone = (announced == null ? self : announced).zone();
        List<ServedRange> served = ServedRange.of(
                ranges,
                replica -> replica.replicaPort(withTls) != 0 && isPresent(replica),
                Comparator.comparing((Member replica) -> !replica.zone().equals(zone))
                        .thenComparing(ServedRange.BY_ID));
        List<Member> members = now.members().stream()
                .filter(member -> isPresent(member)
                        || served.stream().anyMatch(run -> run.primary().equals(member)))
                .toList();
        List<Member> withReplicaPort = members.stream()
                .filter(member -> member.replicaPort(withTls) != 0)
                .toList();
        return new Layout(served, members, new ReplicaNodes(withReplicaPort, served));
    }

    /** The primary of this node where it presents itself as a replica. See {@link ReplicaNodes#ownPrimary}. */
    public Member ownPrimary() {
        List<Member> primaries = layout(self.port() == 0).served.stream()
                .filter(run ->
                        run.replicas().stream().anyMatch(replica -> replica.id().equals(self.id())))
                .map(ServedRange::primary)
                .toList();
        return ReplicaNodes.ownPrimary(self, primaries);
    }

    /** Maximal runs of slots with the same owners. Clients are redirected to the first owner. */
    public List<SlotTable.Range> ranges() {
        return ranges(table.get());
    }

    private List<SlotTable.Range> ranges(SlotTable now) {
        Member here = now.member(self.id());
        BitSet inHandover = states.inHandover(); // a look at the state of each slot would take a millisecond
        BitSet mayHaveMoved = handovers.slots();
        mayHaveMoved.or(inHandover);
        return ServedRanges.of(
                now,
                mayHaveMoved,
                slot -> {
                    if (!inHandover.get(slot)) {
                        return handovers.servedBy(now, slot);
                    }
                    Member newOwner = handedOverTo(slot);
                    if (newOwner != null) {
                        return now.member(newOwner.id());
                    }
                    return isTaken(slot) ? here : handovers.servedBy(now, slot);
                },
                this::isPresent);
    }

    /** The member that has taken the slot from this node since the newest table, if any. Needs no lock. */
    private @Nullable Member handedOverTo(int slot) {
        SlotState state = states.of(slot);
        return state.phase() == Phase.HANDING_OVER ? null : state.handover().newOwner();
    }

    /** Whether this node serves the slot after a handover that the table does not show yet. Needs no lock. */
    private boolean isTaken(int slot) {
        return states.of(slot).handover().takenEpoch() != 0 && states.of(slot).phase() == Phase.PRIMARY;
    }
}
