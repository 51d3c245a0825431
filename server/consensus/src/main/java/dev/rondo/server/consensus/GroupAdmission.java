package dev.rondo.server.consensus;

import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.consensus.placement.GroupPlan;
import dev.rondo.server.consensus.placement.GroupStatus;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.memory.SyncBudget;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Reserves memory for the groups that the plan gives this node. A leader adds the node only after that. The planner
 * knows the sizes too, but not the data that this node has yet to drop. For one thread at a time.
 */
final class GroupAdmission {
    private final RateLimitedWarning refusals;
    private final long self;
    private final Keyspace keyspace;
    private final Map<Integer, SyncBudget.Reservation> reservations = new HashMap<>();
    private volatile @Nullable String refusal;

    GroupAdmission(long self, Keyspace keyspace) {
        NodeRuntime runtime = keyspace.runtime();
        this.refusals = new RateLimitedWarning(
                runtime,
                LoggerFactory.getLogger(GroupAdmission.class),
                "refusals to become a replica; raise this node's memory");
        this.self = self;
        this.keyspace = keyspace;
    }

    /** Returns the groups that this node has room for, a bit for each. */
    long admit(GroupPlan plan, List<GroupStatus> statuses) {
        long plannedBytes = IntStream.range(0, SlotGroups.GROUPS)
                .filter(group -> plan.voters(group).contains(self))
                .mapToLong(group -> statuses.get(group).bytes())
                .sum();
        boolean holdsAll = keyspace.memory().policy().mayRefill(plannedBytes);
        long admitted = 0;
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            GroupStatus status = statuses.get(group);
            boolean isVoter = status.voters().contains(self);
            if (isVoter || !plan.voters(group).contains(self)) {
                Optional.ofNullable(reservations.remove(group)).ifPresent(SyncBudget.Reservation::close);
            } else if (status.isKnown()) {
                boolean isRefill =
                        holdsAll && status.inSync().size() < plan.voters(group).size();
                reserve(group, status.bytes() - SlotGroups.bytes(keyspace, group), isRefill);
            }
            admitted |= isVoter || reservations.containsKey(group) ? 1L << group : 0;
        }
        return admitted;
    }

    /**
     * Like {@link #admit}, for a replicated server. It reserves nothing, because the node has no other keys.
     */
    long admitAllKeys(GroupStatus status) {
        long roomBytes = keyspace.memory().policy().maxReplicatedDataBytes();
        if (status.has(self) || status.bytes() <= roomBytes) {
            refusal = null;
            return status.isKnown() ? 1 : 0;
        }
        String reason = "the keys take " + status.bytes() + " bytes, and its heap has room for " + roomBytes;
        refusal = "The node can't become a replica: " + reason + ".";
        refusals.happened(reason);
        return 0;
    }

    /** Why {@link #admitAllKeys} refuses, as a sentence; null if it does not. Any thread may ask. */
    @Nullable String refusal() {
        return refusal;
    }

    private void reserve(int group, long missingBytes, boolean isRefill) {
        NodeMemory memory = keyspace.memory();
        long firstBytes = reservations.isEmpty() ? memory.policy().bytesToBeginSync(missingBytes) : missingBytes;
        SyncBudget.Reservation reservation = reservations.get(group);
        if (reservation == null) {
            reservation = memory.syncBudget().tryReserve(firstBytes, !isRefill);
        }
        if (reservation != null) {
            reservation.expect(missingBytes);
            reservations.put(group, reservation);
        }
    }
}
