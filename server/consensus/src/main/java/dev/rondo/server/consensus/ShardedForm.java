package dev.rondo.server.consensus;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.backup.node.CommonCut;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.consensus.data.GroupData;
import dev.rondo.server.consensus.data.Redirections;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.protocol.EffectApplier;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A sharded cluster: each Raft group owns a range of slots, and transactions can span groups. Thread-safe. */
public final class ShardedForm extends RaftForm {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final RaftParts raft;
    private final ShardService shards;
    private final LeaderWaitTimeout leaderWait;
    private final NodeId self;
    private final ShardedData data;

    /** @param slotLeft called, under the slot's lock, when this node no longer serves the slot */
    public ShardedForm(
            RaftParts raft, ShardService shards, EffectApplier applier, CommitRules rules, Consumer<Slot> slotLeft) {

        this.raft = raft;
        this.shards = shards;
        this.self = raft.service.self().id();
        this.leaderWait = new LeaderWaitTimeout(raft.runtime::nanoTime);
        shards.waitFor(new LeaderlessSlots(shards.keyspace(), this::isServedElsewhere, leaderWait::mayWait));
        this.data = new ShardedData(
                raft.groupParts, self, shards.replication().states(), new Redirects(), applier, rules, slotLeft);
    }

    /** Others can hear of a new leader before its slots and table are ready. It must not send their clients back. */
    private boolean isServedElsewhere(int slot) {
        return raft.served.of(SlotGroups.of(slot)) == null
                && shards.clientRouting().isElsewhere(slot);
    }

    @Override
    void receiveTransaction(NodeId from, byte[] message) {
        data.transactions().received(from, message);
    }

    @Override
    GroupData data() {
        return data.groups();
    }

    @Override
    void tick() {
        data.transactions().tick();
        lookForMajorities();
    }

    /** Ends the wait of requests for groups that can't elect a leader on this node's side of a split. */
    private void lookForMajorities() {
        boolean isCutOff = false;
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            isCutOff |= leaderWait.looked(group, raft.peers.mayHearMajority(group, PeerTable.FRESH_NS));
        }
        if (isCutOff) {
            shards.releaseParked();
        }
    }

    /** Redirects clients to the new leaders, and lets requests go on that wait for one. */
    @Override
    void leadersShown(SlotTable previous, SlotTable next) {
        if (next.epoch() != previous.epoch()) {
            shards.clientRouting().tableChanged(previous, next);
            shards.clientRouting().lookWhoIsGone();
            shards.releaseParked();
        } else if (leaderWait.hasEnded()) {
            shards.releaseParked();
        }
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            if (raft.served.of(group) != null || shards.clientRouting().isElsewhere(SlotGroups.first(group))) {
                leaderWait.leaderFound(group); // perhaps the same one again, so the table need not have changed
            }
        }
    }

    /** First waits while the other members of a group need keys that only this node has. They would quarantine them. */
    @Override
    void handOver(GroupHost host) {
        long endNs = raft.runtime.nanoTime() + ReplicatedGroup.MAX_REPAIR_NS;
        while (raft.runtime.nanoTime() - endNs < 0
                && IntStream.range(0, SlotGroups.GROUPS)
                        .anyMatch(group -> data().isRepairing(group)
                                && raft.peers.ready(group, PeerTable.FRESH_NS).stream()
                                        .allMatch(member -> member.node() == PeerTable.number(self)))) {
            raft.runtime.pause(POLL_NS);
        }
        host.passOnAll(raft.peers, node -> true);
    }

    /** Lets a backup see each transaction on all nodes or on none. */
    public CommonCut commonCut() {
        return data.transactions().commonCut();
    }

    @Override
    void close() {
        data.close();
    }

    /** Sends clients where the cluster's slot table says. */
    private final class Redirects implements Redirections {
        @Override
        public boolean isElsewhere(int slot) {
            return shards.clientRouting().isElsewhere(slot);
        }

        @Override
        public String error(int slot, boolean withTls) {
            return shards.ownership().refusal(slot, withTls);
        }
    }
}
