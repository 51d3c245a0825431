package dev.rondo.server.bootstrap;

import dev.rondo.server.backup.node.BackupCluster;
import dev.rondo.server.bootstrap.directives.ConfiguredCommits;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.safety.SafetyCheck;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.config.StartException;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.Ownership;
import dev.rondo.server.dispatch.SharedState;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.psync.PrimaryRole;
import dev.rondo.server.replicated.Group;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a form adds to the {@link CoreParts}. The constructor of each implementation is the assembly of that form, and
 * {@link NodeAssembly} puts commands and ports on top. The defaults are those of a single server.
 */
interface NodeForm extends FormLifecycle {

    static NodeForm assemble(NodeSetup setup) throws StartException {
        return switch (setup.config().form()) {
            case SINGLE -> new SingleNode(setup);
            case REPLICATED -> new ReplicatedNode(setup);
            case SHARDED ->
                ConfiguredCommits.isRaft(setup.config()) ? new RaftShardedNode(setup) : new StreamShardedNode(setup);
        };
    }

    CoreParts core();

    /** Decides when a write is acknowledged. Called once. */
    CommitMode newCommitMode();

    default String commitModeName() {
        return "none";
    }

    default Ownership ownership() {
        return Ownership.ALL_SLOTS;
    }

    /** The users, settings and code that all nodes have. */
    default SharedState shared() {
        return SharedState.NONE;
    }

    default @Nullable ClusterService cluster() {
        return null;
    }

    /** Null unless the server is replicated. */
    default @Nullable Group group() {
        return null;
    }

    default BackupCluster backupCluster() {
        return BackupCluster.ALONE;
    }

    /** Begins to answer the checks of other nodes. Called once. */
    default @Nullable SafetyCheck newSafetyCheck(Supplier<Health> health, Supplier<StopSequence> stop) {
        return null;
    }

    /** Called once. */
    ClientPorts newPorts(NodeParts parts, PrimaryRole primaryRole);

    /** Never blocks. */
    default void addTo(Metrics metrics) {}
}
