package dev.rondo.server.bootstrap;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.consensus.ClusterClock;
import dev.rondo.server.consensus.GroupScheme;
import dev.rondo.server.consensus.PlacementSettings;
import dev.rondo.server.consensus.RaftCluster;
import dev.rondo.server.consensus.RaftFolder;
import dev.rondo.server.consensus.RaftForm;
import dev.rondo.server.consensus.RaftParts;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The steps that both forms with Raft groups have in their assembly. */
final class RaftAssembly {

    private RaftAssembly() {}

    static RaftParts parts(ClusterNode node, GroupScheme scheme, ClusterClock clock) throws StartException {
        CoreParts core = node.core;
        try {
            return core.setup
                    .rollback()
                    .add(
                            new RaftParts(
                                    node.cluster,
                                    core.databases,
                                    scheme,
                                    core.folder(),
                                    clock,
                                    core::commands,
                                    core.engine.pauseGate(),
                                    core.engine.watchdog(),
                                    core::stopRefused),
                            RaftParts::close);
        } catch (IOException e) {
            throw new StartException(e);
        }
    }

    /** @param firstKeys see {@link RaftCluster.Settings} */
    static RaftCluster cluster(
            CoreParts core, RaftParts parts, RaftForm form, RaftFolder.@Nullable CheckpointSource firstKeys)
            throws StartException {
        Config config = core.config;
        RaftCluster.Settings settings = new RaftCluster.Settings(
                Duration.ofMillis(config.get(Config.ELECTION_TIMEOUT_MS)),
                config.get(Config.JOIN),
                () -> placement(config),
                firstKeys);
        try {
            return core.setup.rollback().add(new RaftCluster(parts, form, settings), RaftCluster::close);
        } catch (IOException e) {
            throw new StartException(e);
        }
    }

    private static PlacementSettings placement(Config config) {
        return new PlacementSettings(
                config.get(Config.ZONE),
                config.get(Config.WEIGHT),
                config.get(Config.REPLICAS),
                Duration.ofSeconds(config.get(Config.AWAY_TIMEOUT)));
    }
}
