package dev.rondo.server.consensus;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.server.consensus.data.GroupData;
import dev.rondo.server.consensus.placement.ServedGroups;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.consensus.transaction.Groups;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Connects the transactions over several slots with the groups of this node, and with the leaders of the others. */
final class TransactionGroups implements Groups {
    private final ServedGroups served;
    private final GroupData data;
    private final NodeId self;
    private final IntFunction<@Nullable NodeId> leaders;
    private final BiConsumer<NodeId, byte[]> network;

    /**
     * @param leaders finds the leader of a group that this node does not serve; null if it is unknown
     * @param network sends a message to any node, this one included
     */
    TransactionGroups(
            ServedGroups served,
            GroupData data,
            NodeId self,
            IntFunction<@Nullable NodeId> leaders,
            BiConsumer<NodeId, byte[]> network) {
        this.served = served;
        this.data = data;
        this.self = self;
        this.leaders = leaders;
        this.network = network;
    }

    @Override
    public int of(int slot) {
        return SlotGroups.of(slot);
    }

    @Override
    public long term(int group) {
        LeaderTerm term = served.of(group);
        return term == null ? 0 : term.term();
    }

    @Override
    public int servedSlot() {
        int group = served.any();
        return group < 0 ? -1 : SlotGroups.first(group);
    }

    @Override
    public @Nullable String refusal(int group) {
        return served.refusal(group);
    }

    @Override
    public void diverged(int group) {
        data.log(group).invalidate("a step of a transaction has failed halfway");
    }

    @Override
    public void sendToLeader(int group, byte[] message) {
        NodeId leader = served.of(group) == null ? leaders.apply(group) : self;
        if (leader != null) {
            network.accept(leader, message);
        }
    }

    @Override
    public void send(NodeId to, byte[] message) {
        network.accept(to, message);
    }
}
