package dev.rondo.server.bootstrap;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.directives.BindAddresses;
import dev.rondo.server.bootstrap.process.DataDirectory;
import dev.rondo.server.command.Clock;
import dev.rondo.server.config.Config;
import dev.rondo.server.consensus.ClusterClock;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;

/**
 * What the assembly of a node begins with.
 *
 * @param rollback gets each part that has threads or open files, and is run after a failure
 * @param startNs {@link System#nanoTime} when the start began
 */
record NodeSetup(
        Platform platform,
        Config config,
        BindAddresses addresses,
        DataDirectory directory,
        TestHooks hooks,
        StartupCleanup rollback,
        long startNs) {

    NodeRuntime runtime() {
        return platform.runtime();
    }

    /** The clock of commands and expiry on a node without Raft. */
    Clock wallClock() {
        return machineClock().plus(hooks.advanceMs());
    }

    private Clock machineClock() {
        return hooks.clock().apply(Clock.of(runtime()));
    }

    /** The clock that most nodes of a Raft cluster agree on. */
    ClusterClock newClusterClock() {
        return new ClusterClock(machineClock(), runtime()::nanoTime, hooks.advanceMs());
    }

    /** Databases of which this node has all slots. */
    Databases newDatabases() {
        return new Databases(runtime(), config.get(Config.DATABASES), Slot.Role.PRIMARY, new DataTypes(hooks.types()));
    }

    /** Databases whose slots get their roles from the cluster. */
    Databases newShardedDatabases() {
        int count = Math.max(config.get(Config.DATABASES), config.get(Config.CLUSTER_DATABASES));
        return Databases.sharded(runtime(), count, new DataTypes(hooks.types()));
    }
}
