package dev.rondo.server.cluster.table;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.MemoryReport;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.routing.ClientRouting;
import dev.rondo.server.cluster.routing.DueSlots;
import dev.rondo.server.cluster.routing.ReplicaSet;
import dev.rondo.server.cluster.routing.SlotAuthority;
import dev.rondo.server.keyspace.KeyCounts;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.Replication;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link SlotAuthority} of the commit modes {@code async} and {@code replica}: the planner's tables decide. */
public final class PlannerAuthority implements SlotAuthority, DueSlots {
    private static final Logger log = LoggerFactory.getLogger(PlannerAuthority.class);
    private static final int NONE = -1;
    private static final long NO_EPOCH = -1;

    private final NodeRuntime runtime;
    private final NodeId self;
    private final Replication replication;
    private final SlotTableApplier roles;
    private final AwayMembers awayMembers;
    private final ClientRouting clientRouting;
    private final SlotInventoryCollector inventory;
    private final MemoryReporter memory;
    private final Supplier<SlotTable> table;
    private final Consumer<SlotTable> publish;

    /** The last table that left no slot due while none of its members was gone. It needs no second search. */
    private volatile long fulfilledEpoch = NO_EPOCH;

    private record ReplicaCount(SlotTable table, int replicas) {}

    /** Each INFO asks for it, and a table can have thousands of ranges. */
    private volatile @Nullable ReplicaCount counted;

    /** @param publish sets the table that {@code table} returns */
    public PlannerAuthority(
            NodeRuntime runtime,
            NodeId self,
            Replication replication,
            SlotTableApplier roles,
            AwayMembers awayMembers,
            ClientRouting clientRouting,
            SlotInventoryCollector inventory,
            MemoryReporter memory,
            Supplier<SlotTable> table,
            Consumer<SlotTable> publish) {
        this.runtime = runtime;
        this.self = self;
        this.replication = replication;
        this.roles = roles;
        this.awayMembers = awayMembers;
        this.clientRouting = clientRouting;
        this.inventory = inventory;
        this.memory = memory;
        this.table = table;
        this.publish = publish;
    }

    @Override
    public void tableChanged(SlotTable previous, SlotTable next, Runnable beforeServing) {
        publish.accept(next); // first, because applying the table can wait for a slot, or fail
        clientRouting.tableChanged(previous, next);
        if (awayMembers.tableChanged(previous, next, runtime.wallMs())) {
            replication.announceAway(); // before any node serves the slots of that member
        }
        log.debug("Slot table {} of {} members", next.epoch(), next.members().size());
        beforeServing.run();
        roles.apply(next, awayMembers.sideOf(self, previous, next));
    }

    @Override
    public SlotInventory slotInventory() {
        return inventory.slotInventory();
    }

    @Override
    public MemoryReport memory() {
        return memory.report();
    }

    @Override
    public SyncProgress syncProgress() {
        int incomplete = replication.states().keyspace().keyCounts().slots(KeyCounts.Holding.INCOMPLETE_REPLICA);
        return new SyncProgress(incomplete, replication.slotsMoving(), replication.bytesSynced());
    }

    @Override
    public boolean isDue(Slot slot) {
        // In this order, a new table that arrives between the two questions hides no slot.
        return !slot.isServed() && (clientRouting.isSuccessor(slot.index()) || roles.isDue(slot));
    }

    @Override
    public int nextDue(int from) {
        SlotTable now = table.get();
        boolean isAnyoneGone = clientRouting.isAnyoneGone(now);
        if (now.epoch() == fulfilledEpoch && !isAnyoneGone) {
            return NONE;
        }
        for (SlotTable.Range range : now.ranges()) {
            if (now.isOwner(self, range.first())) { // only owners become the primary
                for (int i = Math.max(from, range.first()); i <= range.last(); i++) {
                    if (isDue(replication.states().of(i).slot())) {
                        return i;
                    }
                }
            }
        }
        if (from == 0 && !isAnyoneGone) {
            fulfilledEpoch = now.epoch();
        }
        return NONE;
    }

    @Override
    public List<Member> reachable(List<Member> inView) {
        return inView;
    }

    @Override
    public boolean wasHeardAfter(NodeId node, long atNs) {
        return false; // only the view counts
    }

    @Override
    public List<ReplicaSet> replicaSets() {
        record Holders(List<NodeId> replicas, int members) {}
        SlotTable now = table.get();
        Map<Holders, BitSet> slots = new HashMap<>();
        for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
            if (replication.states().of(slot).slot().isServed()) {
                slots.computeIfAbsent(
                                new Holders(
                                        replication.replicasInSync(slot),
                                        now.target(slot).size()),
                                holders -> new BitSet())
                        .set(slot);
            }
        }
        List<ReplicaSet> sets = new ArrayList<>();
        slots.forEach((holders, served) -> {
            Set<NodeId> inSync = new HashSet<>(holders.replicas());
            inSync.add(self);
            sets.add(new ReplicaSet(served, inSync, holders.members()));
        });
        return sets;
    }

    /** The number of replicas that the slot table names for this node's slot with the fewest. */
    @Override
    public int replicaCount() {
        SlotTable now = table.get();
        ReplicaCount known = counted;
        if (known == null || !known.table.equals(now)) {
            known = new ReplicaCount(now, countReplicas(now));
            counted = known;
        }
        return known.replicas;
    }

    private int countReplicas(SlotTable now) {
        return now.ranges().stream()
                .map(SlotTable.Range::owners)
                .filter(owners -> !owners.isEmpty() && owners.get(0).id().equals(self))
                .mapToInt(owners -> owners.size() - 1)
                .min()
                .orElse(0);
    }

    @Override
    public boolean commitsByQuorum() {
        return false;
    }

    /** The planner takes the slots away when this node announces its withdrawal. */
    @Override
    public boolean yieldTo(Set<NodeId> successors) {
        return isReplaceable(self, table.get(), successors);
    }

    /** Whether a working node shares a slot with this one, or would otherwise make it an owner of its first slots. */
    public static boolean isReplaceable(NodeId self, SlotTable table, Set<NodeId> working) {
        if (!table.anyRun(slot -> table.isOwner(self, slot))) {
            return !working.isEmpty();
        }
        return table.anyRun(
                slot -> table.isOwner(self, slot) && working.stream().anyMatch(other -> table.isOwner(other, slot)));
    }
}
