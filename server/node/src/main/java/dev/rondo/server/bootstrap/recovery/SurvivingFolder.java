package dev.rondo.server.bootstrap.recovery;

import dev.rondo.membership.security.ProtocolVersions;
import dev.rondo.server.bootstrap.process.DataDirectory;
import dev.rondo.server.bootstrap.process.NodeIdFile;
import dev.rondo.server.cluster.table.SlotTableFile;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Form;
import dev.rondo.server.consensus.GroupScheme;
import dev.rondo.server.consensus.RaftFolder;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.migration.FolderMigration;
import dev.rondo.server.migration.MigratedCopies;
import dev.rondo.server.state.StateDocument;
import dev.rondo.server.state.StateFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The data folder of a stopped node with Raft groups. It is only read. */
record SurvivingFolder(Path path, Form form, RaftFolder.Contents raft, StateDocument state) {
    /**
     * @param copies has the Raft files if the folder is of an older cluster version
     * @throws IOException with a sentence for the user
     */
    static SurvivingFolder read(Path path, MigratedCopies copies) throws IOException {
        if (!Files.isDirectory(path)) {
            throw new IOException(path + " is not a folder");
        }
        boolean isOld = FolderMigration.isNeeded(path);
        if (!isOld) {
            NodeIdFile.checkVersion(path, ProtocolVersions.SUPPORTED);
        }
        if (DataDirectory.isInUse(path)) {
            throw new IOException("a node runs on " + path + "; stop it first");
        }
        Form form = GroupScheme.ONE_GROUP.folderIn(path).hasCluster() ? Form.REPLICATED : Form.SHARDED;
        if (!Files.isDirectory(schemeOf(form).folderIn(path).path())) {
            throw new IOException(path + " has no data of commit mode raft" + adviceFor(path));
        }
        RaftFolder groups = schemeOf(form).folderIn(isOld ? copies.of(path) : path);
        return new SurvivingFolder(path, form, groups.read(), stateOf(path));
    }

    private static StateDocument stateOf(Path path) throws IOException {
        try {
            return StateFile.read(path).document();
        } catch (FileFormat.UnknownVersionException | AccessDeniedException e) {
            throw e;
        } catch (IOException e) { // its advice needs a running cluster
            throw new IOException(
                    "the users, settings or functions in " + path + " are damaged; leave this folder out,"
                            + " or name a copy without the file " + StateFile.NAME,
                    e);
        }
    }

    private static String adviceFor(Path path) {
        if (Files.exists(path.resolve(SlotTableFile.FILE_NAME))) {
            return ". Its mode needs no majority: start the nodes that are left. After CONFIG SET lost-slots reset,"
                    + " they serve their data, and the other slots start empty";
        }
        Config defaults = new Config();
        return Stream.of(Config.APPEND_DIR_NAME, Config.DB_FILENAME)
                .map(name -> path.resolve(defaults.get(name)))
                .filter(Files::exists)
                .map(data -> ". Start a server on it, or copy its keys with rondo import " + data)
                .findFirst()
                .orElse("; name the folder that the node had as its dir");
    }

    static GroupScheme schemeOf(Form form) {
        return form == Form.REPLICATED ? GroupScheme.ONE_GROUP : GroupScheme.SLOT_RANGES;
    }
}
