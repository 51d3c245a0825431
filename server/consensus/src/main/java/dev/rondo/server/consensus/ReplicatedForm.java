package dev.rondo.server.consensus;

import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.raft.core.Acknowledgement;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.raft.node.NodeOptions;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.WriteProgress;
import dev.rondo.server.consensus.data.GroupData;
import dev.rondo.server.consensus.data.GroupLog;
import dev.rondo.server.consensus.data.GroupParts;
import dev.rondo.server.consensus.data.GroupReplica;
import dev.rondo.server.consensus.data.LogProgress;
import dev.rondo.server.consensus.data.NodeAccess;
import dev.rondo.server.consensus.data.Redirections;
import dev.rondo.server.consensus.data.ScriptRecorder;
import dev.rondo.server.consensus.data.WholeKeyspace;
import dev.rondo.server.consensus.proto.RaftProtos.NodeDetails;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.replicated.Group;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A replicated server: one Raft group that owns all slots of all databases. Thread-safe. */
public final class ReplicatedForm extends RaftForm {
    private static final int GROUP = 0;

    private final RaftParts raft;
    private final ReplicatedGroup group;
    private final GroupData data;
    private final GroupLog log;

    public ReplicatedForm(RaftParts raft, CommandStats stats, Scripts scripts, CommitRules rules, NodeOptions options) {
        this.raft = raft;
        this.data = newData(raft.groupParts, stats, scripts, rules, options);
        this.log = data.log(GROUP);
        this.group = new ReplicatedGroup(raft, () -> data.isRepairing(GROUP));
    }

    /** Creates the one group, with all keys and scripts. */
    public static GroupData newData(
            GroupParts parts, CommandStats stats, Scripts scripts, CommitRules rules, NodeOptions options) {
        Databases databases = parts.databases();
        GroupReplica state = new GroupReplica(
                new WholeKeyspace(databases, parts.commands(), stats, scripts.cache()),
                new NodeAccess(databases, scripts),
                parts.commands(),
                new Quarantine(databases));

        scripts.cache()
                .listener(new ScriptRecorder(state.log(), () -> parts.served().refuses(GROUP)));
        return new GroupData(parts, List.of(state), options, rules, Redirections.NONE);
    }

    /** The options of Raft for a value of the directive {@code commit-mode}. */
    public static NodeOptions optionsFor(String commitMode) {
        Acknowledgement acknowledgement = switch (commitMode) {
            case "async" -> Acknowledgement.AT_ONCE;
            case "replica" -> Acknowledgement.IN_MEMORY;
            case "raft" -> Acknowledgement.SYNCED;
            default -> throw new IllegalArgumentException(commitMode);
        };
        return NodeOptions.of(1, acknowledgement, Runtime.getRuntime().maxMemory());
    }

    /** The nodes as a primary with replicas. */
    public Group group() {
        return group;
    }

    @Override
    GroupData data() {
        return data;
    }

    /** The Raft term in which this node is the primary; 0 if it is not. */
    public long term() {
        LeaderTerm term = log.term();
        return term == null ? 0 : term.term();
    }

    /** Sets who gets each change that this node appends to the log, under the locks of its slots. */
    public void observe(Consumer<Effects> observer) {
        log.observe(observer);
    }

    /** What WAIT and WAITAOF wait for. */
    public WriteProgress.Source writes() {
        return new LogProgress(log, data.commits());
    }

    @Override
    void opened(GroupHost host) {
        group.opened(host);
    }

    @Override
    void addTo(NodeDetails.Builder details) {
        details.setReplica(group.report(log.offset()));
    }

    @Override
    boolean mustAnnounceLeader() {
        return group.hasChanged();
    }

    @Override
    void leadersShown(SlotTable previous, SlotTable next) {
        group.look();
    }

    @Override
    void describe(InfoText text) {
        group.describe(text);
    }

    @Override
    void addTo(Metrics metrics) {
        group.addTo(metrics);
    }

    @Override
    void handOver(GroupHost host) {
        group.handOver();
    }

    @Override
    void drain(long timeoutMs) {
        long endNs = raft.runtime.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (raft.served.waitingBytes() > 0 && raft.runtime.nanoTime() - endNs < 0) {
            raft.runtime.pause(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }
}
