package dev.rondo.server.bootstrap;

import dev.rondo.server.bootstrap.directives.ConfiguredCommits;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Directive;
import dev.rondo.server.config.Form;
import dev.rondo.server.config.SafetyDirectives;
import dev.rondo.server.config.SavePoints;
import dev.rondo.server.config.StartException;
import dev.rondo.server.jvm.Sizing;
import java.util.List;

/** Refuses configurations with which a node can't work, when it starts and when the configuration changes. */
final class StartChecks {
    private StartChecks() {}

    /**
     * Loads the secrets, and checks the configuration.
     *
     * @throws StartException with a sentence that says what to change
     */
    static void run(Config config) throws StartException {
        try {
            config.secrets().load();
            SafetyDirectives.enforce(config);
            checkMemory(config);
        } catch (ConfigException e) {
            throw new StartException(e);
        }
        if (!config.get(Config.REPLICA_OF).isEmpty() && config.form() != Form.SINGLE) {
            throw new StartException("replicaof: only a single server has it (cluster-enabled no, without join);"
                    + " a replicated server takes the command REPLICAOF, and a sharded cluster rondo import");
        }
        checkCommits(config);
        if (config.get(Config.GATEWAY_PORT) > 0 && config.form() != Form.SHARDED) {
            throw new StartException("--gateway-port: a server without shards needs no gateway; clients use --port");
        }
        if (config.get(Config.REPLICA_PORT) > 0 && config.form() == Form.SINGLE) {
            throw new StartException("--replica-port: a single server has no replicas; add --join");
        }
        for (Directive<Integer> port : List.of(Config.LOCAL_PORT, Config.SENTINEL_PORT)) {
            if (config.get(port) > 0 && config.form() != Form.REPLICATED) {
                throw new StartException(
                        "--" + port.name() + ": only a replicated server has it; use --cluster-enabled no and --join");
            }
        }
        FolderChecks.run(config);
        checkStorage(config);
    }

    /** A replicated server takes the group's maxmemory even if it does not fit. That must not block other changes. */
    private static void checkMemory(Config config) throws ConfigException {
        checkFits(config.get(Config.MAX_MEMORY));
        config.checkChanges(next -> {
            if (!next.get(Config.MAX_MEMORY).equals(config.get(Config.MAX_MEMORY))) {
                checkFits(next.get(Config.MAX_MEMORY));
            }
        });
    }

    private static void checkFits(long maxBytes) throws ConfigException {
        long heapBytes = Runtime.getRuntime().maxMemory();
        long mostBytes = Sizing.dataIn(heapBytes);
        if (maxBytes > mostBytes) {
            throw new ConfigException("maxmemory does not fit: this node has room for " + (mostBytes >> 20)
                    + "mb; for " + (maxBytes >> 20) + "mb, start it with " + (Sizing.memoryFor(maxBytes) >> 20)
                    + " MB of memory (its heap has " + (heapBytes >> 20) + " MB, and would need "
                    + ((Sizing.heapFor(maxBytes) >> 20) + 1) + " MB)");
        }
    }

    private static void checkStorage(Config config) throws StartException {
        if (ConfiguredCommits.usesRaft(config)) {
            replaceStorage(config);
        } else if (config.form() == Form.SHARDED) {
            try {
                checkSignalOptions(config);
            } catch (ConfigException e) {
                throw new StartException(e);
            }
            config.checkChanges(StartChecks::checkSignalOptions);
        }
    }

    /** Accepts the directives of a single server, so that a file of Redis needs only {@code join}. */
    private static void replaceStorage(Config config) {
        if (config.isGiven(Config.SAVE)) {
            config.effectless().add(Config.SAVE.name());
        }
        config.correct(Config.SAVE, SavePoints.NONE);
        config.correct(Config.APPEND_ONLY, false);
        config.checkChanges(next -> {
            if (!next.get(Config.SAVE).isEmpty() || next.get(Config.APPEND_ONLY)) {
                throw new ConfigException(formWithRaft(config) + " keeps its data in a log of its own");
            }
        });
    }

    private static String formWithRaft(Config config) {
        return config.form() == Form.REPLICATED ? "a replicated server" : "commit-mode raft";
    }

    private static void checkSignalOptions(Config config) throws ConfigException {
        for (var directive : List.of(Config.SHUTDOWN_ON_SIGINT, Config.SHUTDOWN_ON_SIGTERM)) {
            if (config.get(directive).saves() && !config.keepsAof()) {
                throw new ConfigException(directive.name() + " save: a cluster node does not load snapshots;"
                        + " keep the data on disk with appendonly yes, or run a single server with cluster-enabled no");
            }
        }
    }

    private static void checkCommits(Config config) throws StartException {
        if (config.form() == Form.REPLICATED && !config.isGiven(Config.COMMIT_MODE)) {
            config.correct(Config.COMMIT_MODE, "replica");
        }
        try {
            ConfiguredCommits.check(config);
        } catch (ConfigException e) {
            throw new StartException(e);
        }
        boolean isRaft = ConfiguredCommits.isRaft(config);
        if (ConfiguredCommits.usesRaft(config) && !config.get(Config.NODE_NAME).isEmpty()) {
            throw new StartException(
                    "--node-name: in " + formWithRaft(config) + ", a node with an empty folder needs a new id");
        }
        config.checkChanges(Config.COMMIT_MODE, mode -> {
            if (config.form() == Form.REPLICATED && !mode.equals(config.get(Config.COMMIT_MODE))) {
                throw new ConfigException("a replicated server can't change its commit-mode while it runs;"
                        + " stop all nodes, and start them with the new one");
            }
            if (mode.equals("raft") != isRaft) {
                throw new ConfigException("a cluster can't change to commit-mode raft or from it while it runs;"
                        + " start another one, and copy the keys with rondo export and import");
            }
        });
        config.checkChanges(ConfiguredCommits::check);
    }
}
