package dev.rondo.server.consensus;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.Replicator;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.consensus.data.GroupData;
import dev.rondo.server.consensus.proto.RaftProtos.NodeDetails;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Metrics;

/** What a replicated server or a sharded cluster adds to its Raft groups. Thread-safe, except where noted. */
public abstract sealed class RaftForm permits ReplicatedForm, ShardedForm {

    RaftForm() {}

    abstract GroupData data();

    /** Decides when the clients' replies may leave. */
    public CommitMode commitMode() {
        return data().commits();
    }

    /** Called once, when the node has opened its log. */
    void opened(GroupHost host) {}

    /** Takes a message about a transaction over several groups. */
    void receiveTransaction(NodeId from, byte[] message) {}

    /** Called ten times a second, by the timer thread. */
    void tick() {}

    /** Adds to the next heartbeat of this node. Called by the timer thread. */
    void addTo(NodeDetails.Builder details) {}

    /** Whether clients wait for a leader that was just heard of, so that the next tick would be too late. */
    boolean mustAnnounceLeader() {
        return false;
    }

    /** Called by the timer thread after each look at the leaders.  The tables are equal if nothing is new. */
    abstract void leadersShown(SlotTable previous, SlotTable next);

    /** Adds to the section of INFO. */
    void describe(InfoText text) {}

    void addTo(Metrics metrics) {}

    /** Hands the leaderships to other voters before a stop, and waits for that. */
    abstract void handOver(GroupHost host);

    /** See {@link Replicator#drain}. */
    void drain(long timeoutMs) {}

    /** Called after the groups have stopped. */
    void close() {}
}
