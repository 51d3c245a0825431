package dev.rondo.server.bootstrap.recovery;

import com.google.protobuf.ByteString;
import dev.rondo.server.bootstrap.process.DataDirectory;
import dev.rondo.server.bootstrap.process.NodeIdFile;
import dev.rondo.server.cluster.raft.RaftFolder;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Form;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.scripting.LibraryAnnouncement;
import dev.rondo.server.state.StateDocument;
import dev.rondo.server.state.StateEntry;
import dev.rondo.server.state.StateFile;
import dev.rondo.server.state.StateKind;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** The data folder of a stopped node with Raft groups. It is only read. */
record SurvivingFolder(Path path, Form form, RaftFolder.Contents raft, StateDocument state) {
    /** @throws IOException with a sentence for the user */
    static SurvivingFolder read(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            throw new IOException(path + " is not a folder");
        }
        if (DataDirectory.isInUse(path)) {
            throw new IOException("a node runs on " + path + "; stop it first");
        }
        Form form = RaftFolder.in(path, Form.REPLICATED).hasCluster() ? Form.REPLICATED : Form.SHARDED;
        Path raft = RaftFolder.in(path, form).path();
        if (!Files.isDirectory(raft)) {
            throw new IOException(path + " has no data of commit mode raft" + adviceFor(path));
        }
        NodeIdFile.versionOf(path); // refuses the folder of a newer release
        RaftFolder files = new RaftFolder(raft);
        return new SurvivingFolder(path, form, files.read(), stateOf(path, files));
    }

    private static StateDocument stateOf(Path path, RaftFolder raft) throws IOException {
        try {
            Map<String, StateEntry> libraries = new HashMap<>();
            for (LibraryAnnouncement each : raft.libraries()) {
                libraries.put(
                        each.name(),
                        StateEntry.of(each.version(), each.isDeletion() ? null : ByteString.copyFrom(each.code())));
            }
            return StateFile.read(path).document().with(StateKind.LIBRARY, libraries);
        } catch (FileFormat.UnknownVersionException | AccessDeniedException e) {
            throw e;
        } catch (IOException e) { // its advice needs a running cluster
            throw new IOException(
                    "the users, settings or functions in " + path + " are damaged; leave this folder out,"
                            + " or name a copy without the files " + StateFile.NAME + " and raft/libraries",
                    e);
        }
    }

    private static String adviceFor(Path path) {
        if (Files.exists(path.resolve("slot-table"))) {
            return ". Its mode needs no majority: start the nodes that are left. They serve their data after"
                    + " restart-timeout, and CONFIG SET lost-slots reset makes the other slots start empty";
        }
        Config defaults = new Config();
        return Stream.of(Config.APPEND_DIR_NAME, Config.DB_FILENAME)
                .map(name -> path.resolve(defaults.get(name)))
                .filter(Files::exists)
                .map(data -> ". Start a server on it, or copy its keys with rondo import " + data)
                .findFirst()
                .orElse("; name the folder that the node had as its dir");
    }
}
