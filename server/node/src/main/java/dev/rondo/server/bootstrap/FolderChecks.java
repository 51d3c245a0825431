package dev.rondo.server.bootstrap;

import dev.rondo.server.bootstrap.directives.ConfiguredCommits;
import dev.rondo.server.bootstrap.process.NodeIdFile;
import dev.rondo.server.cluster.table.SlotTableFile;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Form;
import dev.rondo.server.config.StartException;
import dev.rondo.server.consensus.GroupScheme;
import dev.rondo.server.consensus.RaftFolder;
import dev.rondo.server.persistence.FileContents;
import dev.rondo.server.persistence.snapshot.ServedSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a data folder that does not fit the configuration. Above all, a node never starts empty beside keys that it
 * would not load. Changes no file.
 */
final class FolderChecks {
    private static final Logger log = LoggerFactory.getLogger(FolderChecks.class);

    private static final String NOT_IF_SHARDED = "a node of a sharded cluster loads no snapshot";

    private FolderChecks() {}

    /** @throws StartException with a sentence that says how to start with the keys, or without them */
    static void run(Config config) throws StartException {
        checkForm(config);
        checkNodeId(config.dir());
        switch (config.form()) {
            case SINGLE -> checkSingle(config);
            case SHARDED -> checkSharded(config);
            case REPLICATED -> checkReplicated(config);
        }
    }

    /**
     * Refuses a folder with the files of another form or commit mode. Each has a log of its own, so the node would
     * start without the keys in the other log.
     */
    private static void checkForm(Config config) throws StartException {
        Path folder = config.dir();
        Path ofSlots = GroupScheme.SLOT_RANGES.folderIn(folder).path();
        if (config.form() == Form.REPLICATED) {
            if (Files.exists(ofSlots) || Files.exists(folder.resolve(SlotTableFile.FILE_NAME))) {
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

    /** A single server loads its AOF if that is on, and otherwise its snapshot. A new AOF begins with the snapshot. */
    private static void checkSingle(Config config) throws StartException {
        FileContents aof = FileContents.ofAof(config, AllTypes.TYPES);
        if (config.keepsAof()) {
            if (aof == FileContents.EMPTY && snapshotHasData(config)) {
                throw new StartException(snapshot(config) + " has data, but this node would load an empty AOF instead;"
                        + " to start with the snapshot, remove " + aof(config)
                        + "; to start empty, move the snapshot away");
            }
        } else if (aof == FileContents.DATA) {
            if (!snapshotHasData(config)) {
                throw ignoredAof(config);
            }
            log.warn("{} is not loaded. If it is newer than the snapshot, start with --appendonly yes", aof(config));
        }
    }

    /** A sharded node loads no snapshot, since a snapshot does not tell which node has the newest data of a slot. */
    private static void checkSharded(Config config) throws StartException {
        FileContents aof = FileContents.ofAof(config, AllTypes.TYPES);
        if (aof == FileContents.DATA && !config.keepsAof()) {
            throw ignoredAof(config);
        }
        if (!snapshotHasData(config)) {
            return;
        }
        boolean isOwn = isOfClusterNode(snapshot(config));
        RaftFolder groups = GroupScheme.SLOT_RANGES.folderIn(config.dir());
        if (isOwn && (groups.hasCluster() || config.keepsAof() && aof != FileContents.MISSING)) {
            return; // the log has all that the snapshot has
        }
        if (isOwn && !config.keepsAof() && !ConfiguredCommits.isRaft(config)) {
            return; // other nodes may have newer keys; see checkEmptyStart
        }
        if (aof != FileContents.DATA && !groups.hasWrites()) {
            throw ignoredSnapshot(
                    config, NOT_IF_SHARDED, isOwn ? "" : "; or serve it as a single server, with --cluster-enabled no");
        }
        warnOfSnapshot(config);
    }

    /** For a sharded node without an AOF whose slots have just begun empty, because no other node had their keys. */
    static void checkEmptyStart(Config config) throws StartException {
        if (snapshotHasData(config)) {
            throw ignoredSnapshot(config, NOT_IF_SHARDED, "");
        }
    }

    /** A new group begins with the files of a single server. It does not guess whether the AOF is the newer one. */
    private static void checkReplicated(Config config) throws StartException {
        if (!SingleServerData.exists(config)) {
            if (snapshotHasData(config)) {
                if (!GroupScheme.ONE_GROUP.folderIn(config.dir()).hasWrites()) {
                    throw ignoredSnapshot(config, "only a new group begins with a snapshot", "");
                }
                warnOfSnapshot(config);
            }
        } else if (SingleServerData.hasAof(config) && !config.keepsAof()) {
            throw new StartException(config.dir() + " has an AOF; add --appendonly yes to begin the group with its"
                    + " keys, or move it away");
        } else {
            checkSingle(config);
        }
    }

    private static StartException ignoredSnapshot(Config config, String rule, String alternative) {
        Path snapshot = snapshot(config);
        Path renamed = snapshot.resolveSibling("import-" + snapshot.getFileName());
        return new StartException(snapshot + " has data, and " + rule + "; run mv " + snapshot + " " + renamed
                + ", start the nodes, and run " + importCommand(renamed) + alternative);
    }

    private static StartException ignoredAof(Config config) {
        boolean isOfCluster = Files.exists(config.dir().resolve(SlotTableFile.FILE_NAME));
        return new StartException(aof(config) + " has data that this node would not load; start it with "
                + (isOfCluster && config.form() == Form.SINGLE ? "--cluster-enabled yes" : "--appendonly yes")
                + ", or move the AOF away to start empty");
    }

    private static void warnOfSnapshot(Config config) {
        log.warn(
                "{} is not loaded, because this node has a log. If its keys are missing, run: {}",
                snapshot(config),
                importCommand(snapshot(config)));
    }

    private static String importCommand(Path file) {
        return "rondo import " + file + " --to HOST:PORT";
    }

    private static boolean snapshotHasData(Config config) {
        return FileContents.ofSnapshot(snapshot(config), AllTypes.TYPES) == FileContents.DATA;
    }

    private static boolean isOfClusterNode(Path snapshot) throws StartException {
        try {
            return ServedSnapshot.isOfClusterNode(snapshot);
        } catch (IOException e) {
            throw new StartException(snapshot + " can't be read: " + e, e);
        }
    }

    private static Path snapshot(Config config) {
        return config.dir().resolve(config.get(Config.DB_FILENAME));
    }

    /** The folder of the AOF, or the single file of a Redis before 7.0. */
    private static Path aof(Config config) {
        Path folder = config.dir().resolve(config.get(Config.APPEND_DIR_NAME));
        return Files.isDirectory(folder) ? folder : config.dir().resolve(config.get(Config.APPEND_FILENAME));
    }
}
