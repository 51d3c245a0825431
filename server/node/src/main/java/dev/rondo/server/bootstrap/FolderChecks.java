package dev.rondo.server.bootstrap;

import dev.rondo.server.bootstrap.directives.ConfiguredCommits;
import dev.rondo.server.bootstrap.process.NodeIdFile;
import dev.rondo.server.cluster.table.SlotTableFile;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Form;
import dev.rondo.server.config.StartException;
import dev.rondo.server.consensus.GroupScheme;
import dev.rondo.server.consensus.RaftFolder;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.persistence.FileContents;
import dev.rondo.server.persistence.snapshot.ServedSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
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
                throw emptyAof(config);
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
        if (ConfiguredCommits.isRaft(config)) {
            checkBesideRaftLog(config, GroupScheme.SLOT_RANGES.folderIn(config.dir()));
            return;
        }
        FileContents aof = FileContents.ofAof(config, AllTypes.TYPES);
        if (aof == FileContents.DATA && !Files.exists(config.dir().resolve(config.get(Config.APPEND_DIR_NAME)))) {
            throw new StartException(aof(config) + " has the data of a server without a cluster; serve it with"
                    + " --cluster-enabled no --appendonly yes, or move it away, start the nodes, and run"
                    + " rondo import FILE --to HOST:PORT");
        }
        if (aof == FileContents.DATA && !config.keepsAof()) {
            throw ignoredAof(config);
        }
        // For a snapshot of the node itself, its AOF or the other nodes have newer keys.
        boolean isFirstAof = config.keepsAof() && aof == FileContents.MISSING;
        if (aof != FileContents.DATA && snapshotHasData(config) && (isFirstAof || !isOwnSnapshot(config))) {
            throw ignoredSnapshot(config);
        }
    }

    /** A new group begins with the files of a single server. It does not guess whether the AOF is the newer one. */
    private static void checkReplicated(Config config) throws StartException {
        if (!SingleServerData.exists(config)) {
            checkBesideRaftLog(config, GroupScheme.ONE_GROUP.folderIn(config.dir()));
        } else if (SingleServerData.hasAof(config) && !config.keepsAof()) {
            throw new StartException(config.dir() + " has an AOF; add --appendonly yes to begin the group with its"
                    + " keys, or move it away");
        } else {
            checkSingle(config);
        }
    }

    /** The keys of a log are known only after an election. So the files must tell whether it can have those keys. */
    private static void checkBesideRaftLog(Config config, RaftFolder groups) throws StartException {
        if (!snapshotHasData(config) || groups.hasCluster() && isOwnSnapshot(config)) {
            return;
        }
        if (isSnapshotNewerThan(groups.path(), config) || !groups.hasWrites()) {
            throw ignoredSnapshot(config);
        }
        warnOfSnapshot(config);
    }

    /** Called when a node has loaded its AOF. A snapshot from before the last write is no reason to refuse. */
    static void checkLoadedAof(Config config, Databases loaded) throws StartException {
        if (!config.keepsAof() || !snapshotHasData(config)) {
            return;
        }
        boolean isEmpty = loaded.existing().stream()
                .flatMap(keyspace -> keyspace.slots().stream())
                .allMatch(slot -> slot.size() == 0);
        if (config.form() == Form.SINGLE) {
            if (isEmpty && isSnapshotNewerThan(aof(config), config)) {
                throw emptyAof(config);
            }
        } else if (!isOwnSnapshot(config)) {
            if (isEmpty) {
                throw ignoredSnapshot(config);
            }
            warnOfSnapshot(config);
        }
    }

    /** For a sharded node without an AOF whose slots have just begun empty, because no other node had their keys. */
    static void checkEmptyStart(Config config) throws StartException {
        if (snapshotHasData(config)) {
            throw ignoredSnapshot(config);
        }
    }

    // ---- sentences ----

    private static StartException emptyAof(Config config) {
        return new StartException(snapshot(config) + " has data, but this node would load an empty AOF instead;"
                + " to start with the snapshot, remove " + aof(config) + "; to start empty, move the snapshot away");
    }

    private static StartException ignoredSnapshot(Config config) throws StartException {
        Path snapshot = snapshot(config);
        Path renamed = snapshot.resolveSibling("import-" + snapshot.getFileName());
        boolean isSharded = config.form() == Form.SHARDED;
        boolean isUnused = Files.notExists(config.dir().resolve(NodeIdFile.FILE_NAME));
        return new StartException(snapshot + " has data, and "
                + (isSharded ? "a node of a sharded cluster loads no snapshot" : "only a new group begins with one")
                + "; run mv " + snapshot + " " + renamed + ", start the nodes, and run " + importCommand(renamed)
                + (isUnused && !isOwnSnapshot(config)
                        ? "; or serve it as a single server, with --cluster-enabled no"
                        : ""));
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

    // ---- files ----

    private static boolean snapshotHasData(Config config) {
        return FileContents.ofSnapshot(snapshot(config), AllTypes.TYPES) == FileContents.DATA;
    }

    private static boolean isOwnSnapshot(Config config) throws StartException {
        Path snapshot = snapshot(config);
        try {
            return ServedSnapshot.isOfClusterNode(snapshot);
        } catch (IOException e) {
            throw new StartException(snapshot + " can't be read: " + e, e);
        }
    }

    private static boolean isSnapshotNewerThan(Path logFolder, Config config) {
        try (Stream<Path> files = Files.find(logFolder, 2, (_, attributes) -> attributes.isRegularFile())) {
            FileTime written = Files.getLastModifiedTime(snapshot(config));
            for (Path each : files.toList()) {
                if (Files.getLastModifiedTime(each).compareTo(written) >= 0) {
                    return false;
                }
            }
            return true;
        } catch (IOException | UncheckedIOException _) {
            return false; // there is no log, or its node runs and has just deleted a file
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
