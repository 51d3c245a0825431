package dev.rondo.membership.bus;

import static java.util.Objects.requireNonNull;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.placement.report.RestoredReplicas;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The clusters that the members of a view come from. Protects the data on a node's disk from a cluster that was founded
 * without it: a slot that is served replaces every replica from a disk. Immutable.
 */
final class ClusterIds {
    /** Why a node with {@linkplain #isForeign foreign} data is refused. */
    static final String REFUSAL = "the data in this node's folder belongs to another cluster, and joining would erase"
            + " it. To keep it: stop the running cluster if it was begun by mistake, empty the folders of its nodes,"
            + " and start this node first. To discard it: empty this node's folder";

    private final SlotTable newest;
    /** For each cluster with members that follow a table: the slots that they serve, and their number. */
    private final Map<Long, BitSet> served = new HashMap<>();

    private final Map<Long, Integer> running = new HashMap<>();
    /** For each of these clusters: the slots that its members serve, or could serve from a replica in memory. */
    private final Map<Long, BitSet> held = new HashMap<>();
    /** The clusters that wait with replicas from disk for slots that another cluster holds. */
    private final Set<Long> endangered = new HashSet<>();

    ClusterIds(List<SlotReport> reports, SlotTable newest) {
        this.newest = newest;
        for (SlotReport report : reports) {
            long id = idOf(report);
            if (report.epoch() > 0 && id != 0) {
                served.computeIfAbsent(id, key -> new BitSet()).or(report.primary());
                held.computeIfAbsent(id, key -> new BitSet())
                        .or(report.slotInventory().held());
                running.merge(id, 1, Integer::sum);
            }
        }
        if (served.size() > 1) {
            reports.stream().filter(this::isEndangered).map(this::idOf).forEach(endangered::add);
        }
    }

    /** A report can be older than the table that has merged two clusters. */
    private long idOf(SlotReport report) {
        Member named = newest.member(report.member().id());
        boolean isNamed = named != null && Identity.of(named).equals(Identity.of(report.member()));
        return isNamed ? newest.clusterId() : report.clusterId();
    }

    /**
     * The cluster that goes on: one that is not endangered, then the one that serves the most slots, and then the one
     * with the most members. If all members have just started, it is that of the newest table. 0 if there is none.
     */
    long winner() {
        return served.keySet().stream()
                .max(Comparator.<Long, Boolean>comparing(id -> !endangered.contains(id))
                        .thenComparingInt(id -> requireNonNull(served.get(id)).cardinality())
                        .thenComparingInt(running::get)
                        .thenComparingLong(id -> id))
                .orElse(newest.clusterId());
    }

    /** Whether a node of another cluster than the winner {@linkplain #awaited waits} for a slot. */
    boolean isForeign(SlotReport report) {
        return isLoser(report) && awaited(report).findAny().isPresent();
    }

    /** Whether a node comes from another cluster than the winner. */
    boolean isLoser(SlotReport report) {
        long id = idOf(report);
        return id != 0 && winner() != 0 && id != winner();
    }

    private boolean isEndangered(SlotReport report) {
        BitSet ofOthers = new BitSet();
        held.keySet().stream().filter(id -> id != idOf(report)).map(held::get).forEach(ofOthers::or);
        return awaited(report).anyMatch(ofOthers::get);
    }

    /** The slots of which a node has a replica from disk, and which no other node of its own cluster serves. */
    private IntStream awaited(SlotReport report) {
        RestoredReplicas copies = report.slotInventory().restored();
        BitSet merged = served.getOrDefault(idOf(report), new BitSet());
        return IntStream.range(0, SlotTable.SLOTS)
                .filter(slot -> copies.has(slot)
                        && (!merged.get(slot) || report.slotInventory().isPrimary(slot)));
    }
}
