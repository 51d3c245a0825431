package dev.rondo.server.cluster.raft;

import dev.rondo.raft.core.Acknowledgement;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.raft.node.NodeOptions;
import dev.rondo.server.cluster.raft.data.GroupData;
import dev.rondo.server.cluster.raft.data.GroupLog;
import dev.rondo.server.cluster.raft.data.GroupParts;
import dev.rondo.server.cluster.raft.data.GroupState;
import dev.rondo.server.cluster.raft.data.LogProgress;
import dev.rondo.server.cluster.raft.data.NodeAccess;
import dev.rondo.server.cluster.raft.data.ScriptRecorder;
import dev.rondo.server.cluster.raft.data.WholeKeyspace;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.WriteProgress;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.keyspace.Databases;
import java.util.List;
import java.util.function.Consumer;

/** A replicated server: one Raft group that owns all slots of all databases. Thread-safe. */
public final class ReplicatedForm implements RaftForm {
    private static final int GROUP = 0;

    private final GroupData data;
    private final GroupLog log;

    public ReplicatedForm(
            GroupParts parts, CommandStats stats, Scripts scripts, CommitRules rules, NodeOptions options) {
        Databases databases = parts.databases();
        GroupState state = new GroupState(
                new WholeKeyspace(databases, parts.commands(), stats, scripts.cache()),
                new NodeAccess(databases, scripts),
                parts.commands(),
                new Quarantine(databases));
        this.data = new GroupData(parts, List.of(state), options, rules, null);
        this.log = state.log();
        scripts.cache().listener(new ScriptRecorder(log, () -> parts.served().refuses(GROUP)));
    }

    /** The options of Raft for a value of the directive {@code commit-mode}. */
    public static NodeOptions optionsFor(String commitMode) {
        Acknowledgement acknowledgement =
                switch (commitMode) {
                    case "async" -> Acknowledgement.AT_ONCE;
                    case "replica" -> Acknowledgement.IN_MEMORY;
                    case "raft" -> Acknowledgement.SYNCED;
                    default -> throw new IllegalArgumentException(commitMode);
                };
        return NodeOptions.of(1, acknowledgement, Runtime.getRuntime().maxMemory());
    }

    @Override
    public GroupData data() {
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
}
