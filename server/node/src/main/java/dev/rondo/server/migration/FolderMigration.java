package dev.rondo.server.migration;

import dev.rondo.membership.HostPort;
import dev.rondo.membership.NodeId;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.cluster.table.SlotTableFile;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.consensus.GroupScheme;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.file.Folders;
import dev.rondo.server.persistence.aof.file.AofDirectory;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.state.StateFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates a data folder from cluster version 3 to 4. These differ only in their {@linkplain Version3Groups Raft logs}.
 * The label of the file {@code node-id} says how far a migration is, so a crash can come at any moment:
 *
 * <table>
 *   <caption>The steps</caption>
 *   <tr><th>label</th><th>step</th><th>after a crash</th></tr>
 *   <tr><td>3</td><td>check the old files, and write the new ones beside them</td><td>either build can start</td></tr>
 *   <tr><td>0</td><td>put the new files in place of the old ones</td><td>this build completes the step</td></tr>
 *   <tr><td>4</td><td>none</td><td>this build starts</td></tr>
 * </table>
 */
public final class FolderMigration {
    private static final Logger log = LoggerFactory.getLogger(FolderMigration.class);
    private static final int OLD = 3;
    private static final int NEW = 4;

    /** All other builds refuse this label, so none of them reads a mix of old and new files. */
    private static final int REPLACING = 0;

    /** The old build gave this label to a node that no cluster had accepted yet, and left {@link #UNJOINED}. */
    private static final int OLD_BEFORE_JOINING = 1;

    // The names that version 3 has used.
    private static final String NODE_ID = "node-id";
    private static final String PEERS = "peers";
    private static final String UNJOINED = "unjoined";

    private final NodeRuntime runtime;
    private final Path folder;
    private final List<Version3Groups> groups;

    private FolderMigration(NodeRuntime runtime, Path folder) {
        this.runtime = runtime;
        this.folder = folder;
        this.groups = Stream.of(GroupScheme.values())
                .map(scheme -> new Version3Groups(scheme, folder))
                .toList();
    }

    /** Whether the folder has an old version that can be migrated. Writes nothing. */
    public static boolean isNeeded(Path folder) throws IOException {
        if (!Files.isReadable(folder.resolve(NODE_ID))) {
            return false;
        }
        OptionalInt label = FileFormat.NODE_ID.versionOf(folder.resolve(NODE_ID));
        return label.isPresent()
                && switch (label.getAsInt()) {
                    case OLD, REPLACING -> true;
                    case OLD_BEFORE_JOINING -> Files.exists(folder.resolve(UNJOINED));
                    default -> false;
                };
    }

    /**
     * Migrates the data folder of a node if that is needed. The caller must hold the folder's lock.
     *
     * @throws StartException with a sentence that names the cause, and says whether files have changed
     */
    public static void run(NodeRuntime runtime, Config config) throws StartException {
        FolderMigration migration = new FolderMigration(runtime, config.dir());
        try {
            if (isNeeded(config.dir())) {
                migration.run(config);
            }
        } catch (IOException e) {
            throw new StartException(
                    "the migration of " + config.dir() + " is unfinished, and the next start completes it: " + e, e);
        }
    }

    /**
     * Writes the Raft files of an old data folder into another one, in the present format. Changes nothing in the old
     * folder.
     */
    static void copyGroups(NodeRuntime runtime, Path folder, Path target) throws IOException {
        FolderMigration migration = new FolderMigration(runtime, folder);
        if (migration.label() == REPLACING) {
            throw new IOException("the migration of " + folder + " is unfinished; start a node on it to complete it");
        }
        for (Version3Groups each : migration.groups) {
            each.copyTo(runtime, target);
        }
    }

    private void run(Config config) throws IOException, StartException {
        if (label() != REPLACING) {
            log.info("Migrating {} from cluster version {} to {}", folder, OLD, NEW);
            prepare(config);
        }
        Folders.force(folder); // an interrupted run may not have synced the label
        for (Version3Groups each : groups) {
            each.replace();
        }
        label(NEW);
        log.info("{} has cluster version {} now. Older builds can't use it", folder, NEW);
    }

    private void prepare(Config config) throws IOException, StartException {
        try {
            NodeId node = nodeId();
            checkUnchangedFiles(config);
            for (Version3Groups each : groups) {
                each.prepare(runtime, node);
            }
            label(REPLACING);
        } catch (IOException | StartException e) {
            if (label() == REPLACING) { // only the sync of the label has failed, and the new files are needed
                throw e;
            }
            String cause = causeOf(e);
            for (Version3Groups each : groups) {
                each.discard();
            }
            throw new StartException(
                    folder + " can't be migrated from cluster version " + OLD + ", and stays as it is: " + cause, e);
        }
    }

    private String causeOf(Exception failure) {
        return switch (failure) {
            case AccessDeniedException denied -> "this user has no permission for " + denied.getFile();
            case NoSuchFileException missing -> missing.getFile() + " is missing";
            case IOException other when Folders.isOutOfRoom(folder, other) -> "the disk has no room for the new files";
            default -> String.valueOf(failure.getMessage());
        };
    }

    /** The node would notice their damage too. But by then the folder would be closed to the old build. */
    private void checkUnchangedFiles(Config config) throws IOException, StartException {
        StateFile.read(folder);
        SlotTableFile.load(folder);
        checkPeers(folder.resolve(PEERS));
        if (config.keepsAof()) {
            AofDirectory.check(folder, config.get(Config.APPEND_DIR_NAME), config.get(Config.APPEND_FILENAME));
        }
    }

    private static void checkPeers(Path file) throws IOException {
        if (Files.exists(file)) {
            try {
                Ascii.string(FileFormat.PEERS.read(file))
                        .lines()
                        .filter(line -> !line.isBlank())
                        .forEach(line -> HostPort.parse(line.strip()));
            } catch (IllegalArgumentException e) {
                throw new IOException(file + " is damaged: " + e.getMessage(), e);
            }
        }
    }

    private NodeId nodeId() throws IOException {
        Path file = folder.resolve(NODE_ID);
        try {
            return new NodeId(
                    Ascii.string(FileFormat.NODE_ID.read(label(), file)).strip());
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is damaged: it must hold 40 lower-case hexadecimal characters", e);
        }
    }

    private int label() throws IOException {
        return FileFormat.NODE_ID.versionOf(folder.resolve(NODE_ID)).orElseThrow();
    }

    private void label(int version) throws IOException {
        SecretFile.replace(
                folder.resolve(NODE_ID), FileFormat.NODE_ID.withLabel(version, Ascii.bytes(nodeId().hex() + "\n")));
    }
}
