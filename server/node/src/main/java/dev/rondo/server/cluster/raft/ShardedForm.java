package dev.rondo.server.cluster.raft;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.Acknowledgement;
import dev.rondo.raft.node.NodeOptions;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.backup.node.CommonCut;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.raft.data.GroupData;
import dev.rondo.server.cluster.raft.data.GroupParts;
import dev.rondo.server.cluster.raft.data.GroupState;
import dev.rondo.server.cluster.raft.data.Redirections;
import dev.rondo.server.cluster.raft.data.SlotAccess;
import dev.rondo.server.cluster.raft.data.SlotRange;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.cluster.raft.peer.PeerSender;
import dev.rondo.server.cluster.transaction.MetadataEffects;
import dev.rondo.server.cluster.transaction.Transactions;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.protocol.EffectApplier;
import dev.rondo.server.replication.state.SlotStates;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A sharded cluster: each Raft group owns a range of slots, and transactions can span groups. Thread-safe. */
public final class ShardedForm implements RaftForm {
    private final GroupParts parts;
    private final NodeId self;
    private final Consumer<Slot> slotLeft;
    private final GroupData data;
    private final ExecutorService transactionThread;
    private final Transactions transactions;

    /** @param slotLeft called, under the slot's lock, when this node no longer serves the slot */
    public ShardedForm(
            GroupParts parts,
            NodeId self,
            SlotStates slots,
            Redirections redirections,
            EffectApplier applier,
            CommitRules rules,
            Consumer<Slot> slotLeft) {
        NodeRuntime runtime = parts.runtime();
        this.parts = parts;
        this.self = self;
        this.slotLeft = slotLeft;
        EffectApplier effects = new MetadataEffects(applier);
        List<GroupState> states = IntStream.range(0, SlotGroups.GROUPS)
                .mapToObj(group -> new GroupState(
                        new SlotRange(parts.databases(), group, parts.commands(), effects),
                        new SlotAccess(group, slots, new SlotEvents()),
                        parts.commands(),
                        new Quarantine(parts.databases())))
                .toList();
        NodeOptions options = NodeOptions.of(
                SlotGroups.GROUPS, Acknowledgement.SYNCED, Runtime.getRuntime().maxMemory());
        this.data = new GroupData(parts, states, options, rules, redirections);
        this.transactionThread = runtime.newExecutor("slot-transactions", 1);
        this.transactions = new Transactions(
                new TransactionGroups(parts.served(), data, self, parts.peers()::leader, this::send),
                parts.databases(),
                data.commits(),
                effects,
                runtime::nanoTime,
                parts.clock()::nowMs,
                transactionThread);
        data.commits().transactions(transactions);
    }

    /** Sends clients where the cluster's slot table says. */
    public static Redirections redirectionsOf(ClusterService service) {
        return new Redirections() {
            @Override
            public boolean isElsewhere(int slot) {
                return service.isServedElsewhere(slot);
            }

            @Override
            public String error(int slot, boolean withTls) {
                return service.ownership().refusal(slot, withTls);
            }
        };
    }

    private void send(NodeId to, byte[] body) {
        if (to.equals(self)) {
            received(to, body);
        } else {
            parts.sender().send(to, PeerSender.Kind.TRANSACTION, body);
        }
    }

    @Override
    public void received(NodeId from, byte[] body) {
        transactions.received(from, body);
    }

    @Override
    public GroupData data() {
        return data;
    }

    @Override
    public void tick() {
        transactions.tick();
    }

    @Override
    public CommonCut commonCut() {
        return transactions.commonCut();
    }

    @Override
    public void close() {
        transactionThread.shutdown();
    }

    private final class SlotEvents implements SlotAccess.Listener {
        @Override
        public void serves(Slot slot) {
            transactions.serves(slot);
        }

        @Override
        public void servesNoMore(Slot slot) {
            slotLeft.accept(slot);
        }
    }
}
