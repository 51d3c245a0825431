package dev.rondo.server.bootstrap;

import dev.rondo.server.bootstrap.directives.ConfiguredCommits;
import dev.rondo.server.bootstrap.process.NodeIdFile;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Directive;
import dev.rondo.server.config.Form;
import dev.rondo.server.config.SafetyDirectives;
import dev.rondo.server.config.SavePoints;
import dev.rondo.server.config.StartException;
import dev.rondo.server.consensus.GroupScheme;
import dev.rondo.server.jvm.Sizing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Refuses configurations with which a node can't work, when it starts and when the configuration changes. */
final class StartChecks {
    private static final String NOT_IN_CLUSTER =
            "save: a cluster node does not load snapshots; keep the data on disk with appendonly yes,"
                    + " or run a single server with cluster-enabled no";

    private static final String HAS_OWN_LOG = "a replicated server keeps its data in a log of its own";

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
        checkStorage(config);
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
        checkFolder(config);
        checkNodeId(config.dir());
    }

    /** A new id would not match the log. */
    private static void checkNodeId(Path folder) throws StartException {
        Path file = folder.resolve(NodeIdFile.FILE_NAME);
        if (Files.notExists(file)
                && Stream.of(GroupScheme.values())
                        .anyMatch(scheme -> scheme.folderIn(folder).hasCluster())) {
            throw new StartException(file + " is missing, but the folder has a Raft log; restore the file,"
                    + " or empty this node's folder and start it with --join");
        }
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

    /** A cluster node has no save points: a snapshot of one node alone would be of little use. */
    private static void checkStorage(Config config) throws StartException {
        if (config.form() == Form.REPLICATED) {
            replaceStorage(config);
        }
        if (config.form() != Form.SHARDED) {
            return;
        }
        boolean hasLog = hasLog(config);
        if (hasLog && config.isGiven(Config.SAVE) && config.savesKeys()) {
            config.effectless().add(Config.SAVE.name());
        }
        if (hasLog || !config.isGiven(Config.SAVE)) {
            config.correct(Config.SAVE, SavePoints.NONE);
        }
        try {
            checkPoints(config.get(Config.SAVE));
            checkSignalOptions(config);
        } catch (ConfigException e) {
            throw new StartException(e);
        }
        config.checkChanges(Config.SAVE, StartChecks::checkPoints);
        config.checkChanges(StartChecks::checkSignalOptions);
    }

    private static boolean hasLog(Config config) {
        return config.get(Config.APPEND_ONLY) || ConfiguredCommits.isRaft(config);
    }

    private static void checkSignalOptions(Config config) throws ConfigException {
        for (var directive : List.of(Config.SHUTDOWN_ON_SIGINT, Config.SHUTDOWN_ON_SIGTERM)) {
            if (config.get(directive).saves() && !hasLog(config)) {
                throw new ConfigException(directive.name() + " " + NOT_IN_CLUSTER);
            }
        }
    }

    /**
     * Refuses a folder with the files of another form or commit mode. Each has a log of its own, so the node would
     * start without the keys in the other log.
     */
    private static void checkFolder(Config config) throws StartException {
        Path folder = config.dir();
        Path ofSlots = GroupScheme.SLOT_RANGES.folderIn(folder).path();
        if (config.form() == Form.REPLICATED) {
            if (Files.exists(ofSlots) || Files.exists(folder.resolve("slot-table"))) {
                throw new StartException(folder + " has the data of a sharded cluster; give this node another folder,"
                        + " and copy the keys with rondo backup and restore");
            }
            return;
        }
        if (GroupScheme.ONE_GROUP.folderIn(folder).hasCluster()) {
            throw new StartException(folder + " has the data of a replicated server;"
                    + " start this node with --cluster-enabled no and --join, or give it another folder");
        }
        List<String> ofOtherModes = ConfiguredCommits.isRaft(config)
                ? List.of(config.get(Config.APPEND_DIR_NAME), config.get(Config.APPEND_FILENAME))
                : List.of(ofSlots.getFileName().toString());
        for (String name : ofOtherModes) {
            if (Files.exists(folder.resolve(name))) {
                throw new StartException(folder.resolve(name) + " has the data of another commit mode;"
                        + " export it with the old mode and rondo export, or give this node another folder");
            }
        }
    }

    /** Accepts the directives of a single server, so that its configuration file needs only {@code join}. */
    private static void replaceStorage(Config config) throws StartException {
        SingleServerData.check(config);
        config.correct(Config.SAVE, SavePoints.NONE);
        config.correct(Config.APPEND_ONLY, false);
        config.checkChanges(next -> {
            if (next.savesKeys() || next.get(Config.APPEND_ONLY)) {
                throw new ConfigException(HAS_OWN_LOG);
            }
        });
    }

    private static void checkPoints(SavePoints points) throws ConfigException {
        if (!points.all().isEmpty()) {
            throw new ConfigException(NOT_IN_CLUSTER);
        }
    }

    private static void checkCommits(Config config) throws StartException {
        try {
            ConfiguredCommits.check(config);
        } catch (ConfigException e) {
            throw new StartException(e);
        }
        boolean isRaft = ConfiguredCommits.isRaft(config);
        if (ConfiguredCommits.usesRaft(config) && !config.get(Config.NODE_NAME).isEmpty()) {
            throw new StartException("--node-name: in " + (isRaft ? "commit-mode raft" : "a replicated server")
                    + ", a node with an empty folder needs a new id");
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
