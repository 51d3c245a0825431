package dev.rondo.server.bootstrap.recovery;

import static java.util.Objects.requireNonNull;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.security.ProtocolVersions;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.process.NodeIdFile;
import dev.rondo.server.config.Form;
import dev.rondo.server.consensus.GroupScheme;
import dev.rondo.server.consensus.StoredGroup;
import dev.rondo.server.file.Folders;
import dev.rondo.server.migration.MigratedCopies;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.state.StateDocument;
import dev.rondo.server.state.StateFile;
import dev.rondo.server.state.StateKind;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes an RDB file or a new cluster from surviving folders, and never changes these. After a failure, nothing of the
 * result is left. Writes one result, on one thread.
 */
public final class Recovery {
    /** A new file system has this folder. */
    private static final String LOST_AND_FOUND = "lost+found";

    private final NodeRuntime runtime;
    private final List<SurvivingFolder> folders = new ArrayList<>();
    private final Form form;
    private final RecoveredGroups groups;

    /**
     * Reads the folders through.
     *
     * @param migrated must stay open until the result is written
     * @throws IOException with a sentence for the user
     */
    public Recovery(NodeRuntime runtime, List<Path> paths, MigratedCopies migrated, long nowMs) throws IOException {
        this.runtime = runtime;
        for (Path path : paths) {
            SurvivingFolder folder = SurvivingFolder.read(path, migrated);
            folders.add(folder);
            if (!folder.raft().cluster().equals(folders.get(0).raft().cluster())) {
                throw new IOException(paths.get(0) + " and " + path + " belong to different clusters");
            }
        }
        this.form = folders.get(0).form();
        List<StoredGroup> copies =
                folders.stream().flatMap(each -> each.raft().groups().stream()).toList();
        this.groups = new RecoveredGroups(runtime, form, copies, nowMs);
    }

    /** A sentence for each folder with a WAL that could be read only in part. */
    public List<String> damagedLogs() {
        return folders.stream()
                .flatMap(folder -> Stream.ofNullable(folder.raft().damage()))
                .map(damage ->
                        damage + ". The rest of this log was not used, so its node counts as lost from there on.")
                .toList();
    }

    /** Before the result is written, the report lacks the keys and the transactions. */
    public RecoveryReport report() {
        return groups.report();
    }

    /** Writes the keys and functions to a new RDB file. */
    public void writeFile(Path file) throws IOException {
        checkIsOutside(file);
        if (Files.exists(file)) {
            throw new IOException(file + " exists already; name a new file");
        }
        Path folder = Folders.create(requireNonNull(file.toAbsolutePath().getParent()));
        Path unfinished = Files.createTempFile(folder, file.getFileName() + ".", ".part");
        try (FileChannel channel = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
            RdbFileWriter writer = new RdbFileWriter(channel);
            state().entries(StateKind.LIBRARY).values().stream()
                    .filter(library -> !library.isDeletion())
                    .forEach(library -> writer.function(library.bytes()));
            groups.appendTo(writer);
            writer.finish();
            Files.move(unfinished, file);
            Folders.force(folder);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    /** Writes the data folder of a new node, which is the only member of a new cluster. */
    public void writeFolder(Path folder) throws IOException {
        checkIsOutside(folder);
        Folders.create(folder);
        if (!contentOf(folder).isEmpty()) {
            throw new IOException(folder + " is not empty; name a new folder");
        }
        try {
            fill(folder);
        } catch (IOException | RuntimeException | Error e) {
            deleteContent(folder);
            throw e;
        }
    }

    private void fill(Path folder) throws IOException {
        StateFile.of(state()).write(folder);
        NodeId node = NodeIdFile.create(runtime.secureRandom(), folder, ProtocolVersions.SUPPORTED.newest());
        GroupScheme scheme = SurvivingFolder.schemeOf(form);
        scheme.folderIn(folder).found(runtime, node, scheme.groups(), groups::writeCheckpoint);
    }

    private StateDocument state() {
        return folders.stream().map(SurvivingFolder::state).reduce(StateDocument.EMPTY, StateDocument::merge);
    }

    private void checkIsOutside(Path target) throws IOException {
        Path existing = target.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = requireNonNull(existing.getParent());
        }
        for (SurvivingFolder folder : folders) {
            if (existing.toRealPath().startsWith(folder.path().toRealPath())) {
                throw new IOException(target + " is inside " + folder.path() + ", which must stay as it is");
            }
        }
    }

    private static List<Path> contentOf(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> !file.endsWith(LOST_AND_FOUND)).toList();
        }
    }

    private static void deleteContent(Path folder) throws IOException {
        for (Path each : contentOf(folder)) {
            Folders.delete(each);
        }
    }
}
