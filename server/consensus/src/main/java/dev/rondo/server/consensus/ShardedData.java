package dev.rondo.server.consensus;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.Acknowledgement;
import dev.rondo.raft.node.NodeOptions;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.consensus.data.GroupData;
import dev.rondo.server.consensus.data.GroupParts;
import dev.rondo.server.consensus.data.GroupReplica;
import dev.rondo.server.consensus.data.Redirections;
import dev.rondo.server.consensus.data.SlotAccess;
import dev.rondo.server.consensus.data.SlotRange;
import dev.rondo.server.consensus.peer.PeerSender;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.consensus.transaction.MetadataEffects;
import dev.rondo.server.consensus.transaction.Transactions;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.protocol.EffectApplier;
import dev.rondo.server.replication.state.SlotStates;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The keys of a sharded cluster on this node: a Raft group for each range of slots, and transactions across them. */
public final class ShardedData implements AutoCloseable {
    private final NodeId self;
    private final PeerSender sender;
    private final Consumer<Slot> slotLeft;
    private final GroupData groups;
    private final ExecutorService transactionThread;
    private final Transactions transactions;

    /** @param slotLeft called, under the slot's lock, when this node no longer serves the slot */
    public ShardedData(
            GroupParts parts,
            NodeId self,
            SlotStates slots,
            Redirections redirections,
            EffectApplier applier,
            CommitRules rules,
            Consumer<Slot> slotLeft) {
        NodeRuntime runtime = parts.runtime();
        this.self = self;
        this.sender = parts.sender();
        this.slotLeft = slotLeft;
        EffectApplier effects = new MetadataEffects(applier);
        List<GroupReplica> states = IntStream.range(0, SlotGroups.GROUPS)
                .mapToObj(group -> new GroupReplica(
                        new SlotRange(parts.databases(), group, parts.commands(), effects),
                        new SlotAccess(group, slots, new SlotEvents()),
                        parts.commands(),
                        new Quarantine(parts.databases())))
                .toList();
        NodeOptions options = NodeOptions.of(
                SlotGroups.GROUPS, Acknowledgement.SYNCED, Runtime.getRuntime().maxMemory());
        this.groups = new GroupData(parts, states, options, rules, redirections);
        this.transactionThread = runtime.newExecutor("slot-transactions", 1);
        this.transactions = new Transactions(
                new TransactionGroups(parts.served(), groups, self, parts.peers()::leader, this::send),
                parts.databases(),
                groups.commits(),
                effects,
                runtime::nanoTime,
                parts.clock()::nowMs,
                transactionThread);
        groups.commits().transactions(transactions);
    }

    public GroupData groups() {
        return groups;
    }

    /** Needs ticks, and the messages of the kind {@link PeerSender.Kind#TRANSACTION}. */
    public Transactions transactions() {
        return transactions;
    }

    private void send(NodeId to, byte[] body) {
        if (to.equals(self)) {
            transactions.received(to, body);
        } else {
            sender.send(to, PeerSender.Kind.TRANSACTION, body);
        }
    }

    /** Called after the groups have stopped. */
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
