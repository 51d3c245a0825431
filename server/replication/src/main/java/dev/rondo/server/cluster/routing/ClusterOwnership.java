package dev.rondo.server.cluster.routing;

import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.command.Errors;
import dev.rondo.server.dispatch.Ownership;
import dev.rondo.server.dispatch.ServingLease;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotStates;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** The {@link Ownership} of a cluster node. Redirects clients to the node that serves their slot. Thread-safe. */
public final class ClusterOwnership implements Ownership {
    /** The time of a redirect is noted at most this often, because all event loops share its cache line. */
    private static final long NOTE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final NodeRuntime runtime;
    private final Member self;
    private final Supplier<SlotTable> table;
    private final SlotStates states;
    private final ClientRouting clientRouting;
    private final FormerSlots formerSlots;
    private final IntPredicate hasShardSubscribers;
    private final BooleanSupplier isLeaving;
    private final Supplier<DueSlots> due;
    private final ServingLease lease;
    private volatile long redirectedAtNs;

    public ClusterOwnership(
            NodeRuntime runtime,
            Member self,
            Supplier<SlotTable> table,
            SlotStates states,
            ClientRouting clientRouting,
            FormerSlots formerSlots,
            IntPredicate hasShardSubscribers,
            BooleanSupplier isLeaving,
            Supplier<DueSlots> due,
            ServingLease lease) {
        this.runtime = runtime;
        this.redirectedAtNs = runtime.nanoTime();
        this.self = self;
        this.table = table;
        this.states = states;
        this.clientRouting = clientRouting;
        this.formerSlots = formerSlots;
        this.hasShardSubscribers = hasShardSubscribers;
        this.isLeaving = isLeaving;
        this.due = due;
        this.lease = lease;
    }

    @Override
    public boolean isCluster() {
        return true;
    }

    @Override
    public ServingLease lease() {
        return lease;
    }

    @Override
    public boolean isFollowing(Slot slot) {
        return states.of(slot).phase() == SlotState.Phase.IN_SYNC;
    }

    @Override
    public boolean takesSubscribersBack(Slot slot) {
        return formerSlots.has(slot.index()) && !isReplaced() && !isLeaving.getAsBoolean();
    }

    /** The other nodes know these slots from the {@linkplain SlotClaims claim} of this one. */
    @Override
    public boolean getsShardMessages(Slot slot) {
        return takesSubscribersBack(slot) || hasShardSubscribers.test(slot.index());
    }

    @Override
    public boolean isReplaced() {
        return table.get().member(self.id()) == null;
    }

    @Override
    public boolean isDue(Slot slot) {
        return due.get().isDue(slot);
    }

    @Override
    public int nextDue(int from) {
        return due.get().nextDue(from);
    }

    @Override
    public String refusal(int slot, boolean withTls) {
        Member owner = clientRouting.servedBy(slot);
        if (owner == null || owner.id().equals(self.id())) {
            return Errors.SLOT_NOT_SERVED;
        }
        long nowNs = runtime.nanoTime();
        if (nowNs - redirectedAtNs >= NOTE_INTERVAL_NS) {
            redirectedAtNs = nowNs;
        }
        return moved(slot, owner, withTls);
    }

    /** Sends clients of the replica port to the primary, even if it is this node. */
    @Override
    public String refusal(int slot, Client client) {
        boolean withTls = client.connection().usesTls();
        Member owner = client.isAtReplicaPort() ? clientRouting.servedBy(slot) : null;
        return owner != null && owner.id().equals(self.id()) ? moved(slot, owner, withTls) : refusal(slot, withTls);
    }

    private static String moved(int slot, Member owner, boolean withTls) {
        return Errors.moved(slot, owner.address(withTls));
    }

    /** The time of the last redirect to another node, up to 50 ms too early; at first, the start of this node. */
    public long redirectedAtNs() {
        return redirectedAtNs;
    }
}
