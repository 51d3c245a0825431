package dev.rondo.server.cluster.raft;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.node.NodeOptions;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.raft.node.StateMachine;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.backup.node.CommonCut;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.raft.checkpoint.Checkpointer;
import dev.rondo.server.cluster.raft.checkpoint.RaftLogBudget;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.cluster.raft.peer.PeerSender;
import dev.rondo.server.cluster.transaction.MetadataEffects;
import dev.rondo.server.cluster.transaction.Transactions;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.snapshot.LoadException;
import dev.rondo.server.persistence.snapshot.SlotsFile;
import dev.rondo.server.replication.protocol.EffectApplier;
import dev.rondo.server.replication.protocol.SlotChangeCodec;
import dev.rondo.server.replication.state.SlotStates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** The keys of a sharded cluster: each group has a range of slots, and transactions can span groups. Thread-safe. */
public final class ShardedData implements GroupData {
    /** A larger write or transaction is refused. The log and the network handle each change as a whole. */
    private static final long MAX_REQUEST_BYTES = 64L << 20;

    private final GroupParts parts;
    private final NodeId self;
    private final RaftLogBudget budget;
    private final ExecutorService transactionThread;
    private final RaftCommits commits;
    private final Transactions transactions;
    private final SlotStateMachine slots;
    private final Checkpointer checkpointer;

    /** @param slotLeft called, under the slot's lock, when this node no longer serves the slot */
    public ShardedData(
            GroupParts parts,
            ClusterService service,
            EffectApplier applier,
            CommitRules rules,
            Consumer<Slot> slotLeft) {
        this(
                parts,
                service.self().id(),
                service.replication().states(),
                new Leaders(service),
                applier,
                rules,
                slotLeft);
    }

    ShardedData(
            GroupParts parts,
            NodeId self,
            SlotStates states,
            RaftCommits.Whereabouts leaders,
            EffectApplier applier,
            CommitRules rules,
            Consumer<Slot> slotLeft) {
        NodeRuntime runtime = parts.runtime();
        this.budget = RaftLogBudget.ofHeap(runtime);

        this.transactionThread = runtime.newExecutor("slot-transactions", 1);
        this.parts = parts;
        this.self = self;
        Databases databases = parts.databases();
        ServedGroups served = parts.served();
        EffectApplier effects = new MetadataEffects(applier);
        SlotChangeCodec changes = new SlotChangeCodec(effects, databases.types());
        this.commits =
                new RaftCommits(served, changes, rules, this::replicas, leaders, runtime::nanoTime, MAX_REQUEST_BYTES);
        this.transactions = new Transactions(
                new TransactionGroups(served, self, parts.peers()::leader, this::send),
                databases,
                commits,
                effects,
                runtime::nanoTime,
                parts.clock()::nowMs,
                transactionThread);
        commits.transactions(transactions);
        this.slots = new SlotStateMachine(
                databases,
                states,
                changes,
                served,
                parts.checkpoints(),
                parts.transfers(),
                parts.peers()::node,
                slotLeft,
                commits::progressed,
                parts.loader(),
                parts.replayer(),
                parts.clock()::nowMs,
                new SlotEvents());
        this.checkpointer = new Checkpointer(
                parts.checkpoints(), parts.transfers(), databases, parts.loader(), budget, served, runtime::nanoTime);
    }

    private int replicas(Slot slot) {
        return parts.replicas().applyAsInt(SlotGroups.of(slot.index()));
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
    public StateMachine stateMachine() {
        return slots;
    }

    @Override
    public CommitMode commitMode() {
        return commits;
    }

    @Override
    public NodeOptions options() {
        return budget.options();
    }

    @Override
    public long loaded() {
        return slots.loaded();
    }

    @Override
    public long bytes(int group) {
        return slots.bytes(group);
    }

    @Override
    public void tick(RaftNode node, IntPredicate awaitsVoter) {
        slots.tick();
        checkpointer.tick(node, awaitsVoter);
        transactions.tick();
    }

    @Override
    public boolean isDiskFailing() {
        return checkpointer.isDiskFailing();
    }

    @Override
    public void checkpoint(RaftNode node, int group) {
        checkpointer.begin(node, group);
    }

    @Override
    public long writtenCheckpoints() {
        return checkpointer.written();
    }

    @Override
    public long failedCheckpoints() {
        return checkpointer.failures();
    }

    @Override
    public void check(Path checkpoint) throws IOException, LoadException {
        SlotsFile.check(checkpoint, parts.databases().types());
    }

    @Override
    public CommonCut commonCut() {
        return transactions.commonCut();
    }

    @Override
    public void close() {
        transactionThread.shutdown();
    }

    /** Where clients find the slots that this node does not serve any more. */
    private record Leaders(ClusterService service) implements RaftCommits.Whereabouts {
        @Override
        public boolean isElsewhere(int slot) {
            return service.isServedElsewhere(slot);
        }

        @Override
        public String redirection(int slot, boolean withTls) {
            return service.ownership().refusal(slot, withTls);
        }
    }

    private final class SlotEvents implements SlotStateMachine.Listener {
        @Override
        public void leaderChanged() {
            parts.listener().leaderChanged();
        }

        @Override
        public void serves(Slot slot) {
            parts.clock().leads();
            transactions.serves(slot);
        }

        @Override
        public void failed(Throwable cause) {
            parts.listener().failed(cause);
        }
    }
}
