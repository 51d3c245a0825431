package dev.rondo.server.bootstrap;

import dev.rondo.server.backup.node.BackupCluster;
import dev.rondo.server.bootstrap.directives.ConfiguredCommits;
import dev.rondo.server.cluster.Replicator;
import dev.rondo.server.cluster.safety.Surveyor;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.consensus.ClusterClock;
import dev.rondo.server.consensus.GroupScheme;
import dev.rondo.server.consensus.RaftCluster;
import dev.rondo.server.consensus.RaftParts;
import dev.rondo.server.consensus.ReplicatedForm;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.engine.Housekeeping;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.psync.PrimaryRole;
import dev.rondo.server.replicated.Group;
import dev.rondo.server.replication.stream.MessageStreams;
import dev.rondo.server.replication.stream.StreamSettings;
import java.util.concurrent.TimeUnit;

/** A node of a replicated server: one Raft group has all keys, and every node takes clients for its leader. */
final class ReplicatedNode extends ClusterNode {
    private final ReplicatedForm form;
    private final RaftCluster raft;

    ReplicatedNode(NodeSetup setup) throws StartException {
        this(setup, setup.newClusterClock());
    }

    private ReplicatedNode(NodeSetup setup, ClusterClock clock) throws StartException {
        super(new CoreParts(setup, clock, setup.newDatabases(), null));
        MessageStreams messages = new MessageStreams(
                StreamSettings.of(core.runtime),
                cluster.streams(),
                cluster.self().incarnation(),
                this::streamLimitBytes,
                new ClusterMessages(core.engine.broker()),
                () -> core.primacy().term());
        cluster.streams().connect(messages);
        core.publishThrough(messages);
        RaftParts parts = RaftAssembly.parts(this, GroupScheme.ONE_GROUP, clock);
        this.form = new ReplicatedForm(
                parts,
                core.engine.stats(),
                core.engine.scripts(),
                new ConfiguredCommits(config),
                ReplicatedForm.optionsFor(config.get(Config.COMMIT_MODE)));
        form.observe(core.feed::append);
        core.primacy(new Leadership());
        this.raft = RaftAssembly.cluster(
                core, parts, form, SingleServerData.exists(config) ? new SingleServerData(core, state) : null);
    }

    @Override
    Replicator replicator() {
        return raft;
    }

    @Override
    public CommitMode newCommitMode() {
        return form.commitMode();
    }

    @Override
    public Group group() {
        return form.group();
    }

    @Override
    public BackupCluster backupCluster() {
        return new GroupBackups(raft, form);
    }

    @Override
    Surveyor newSurveyor() {
        return Surveyor.ofOneGroup(cluster);
    }

    @Override
    public ClientPorts newPorts(NodeParts parts, PrimaryRole primaryRole) {
        return new GroupPorts(this, form, raft, parts, primaryRole);
    }

    @Override
    public void addTo(Metrics metrics) {
        super.addTo(metrics);
        raft.status().addTo(metrics);
    }

    @Override
    public void startTasks() {
        NodeMemory memory = core.databases.memory();
        core.engine
                .housekeeping()
                .every(
                        Housekeeping.TICK_MS,
                        () -> memory.limits()
                                .keptForWritesBytes(
                                        group().isPrimary()
                                                ? 0
                                                : memory.policy().roomForCommitsBytes()));
    }

    @Override
    public String describe() {
        return "replicated, node " + cluster.self().id().hex();
    }

    @Override
    long stopBudgetMs() {
        return TimeUnit.SECONDS.toMillis(config.get(Config.SHUTDOWN_TIMEOUT));
    }

    private final class Leadership implements CoreParts.Primacy {
        @Override
        public long term() {
            return form.term();
        }

        @Override
        public String replicationId() {
            return cluster.self().id().hex();
        }

        @Override
        public boolean replicatesSource() {
            return true;
        }
    }
}
