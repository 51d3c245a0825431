package dev.rondo.server.migration;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Temporary copies of the Raft files of old data folders, for a reader that must not change these. For one thread. */
public final class MigratedCopies implements AutoCloseable {
    private final NodeRuntime runtime;
    private final Path temporaryFolder;
    private final List<Path> copies = new ArrayList<>();

    public MigratedCopies(NodeRuntime runtime, Path temporaryFolder) {
        this.runtime = runtime;
        this.temporaryFolder = temporaryFolder;
    }

    /**
     * Returns a data folder with only the Raft files of an old one, in the present format. Only this user can read it.
     *
     * @throws IOException with a sentence for the user
     */
    public Path of(Path folder) throws IOException {
        Path copy = Files.createTempDirectory(
                temporaryFolder, "rondo-copy-of-" + folder.toRealPath().getFileName() + "-");
        copies.add(copy);
        try {
            FolderMigration.copyGroups(runtime, folder, copy);
        } catch (IOException e) {
            if (Folders.isOutOfRoom(copy, e)) {
                throw new IOException(
                        temporaryFolder + " has no room for a migrated copy of " + folder
                                + "; name another folder with RONDO_JAVA_OPTS=-Djava.io.tmpdir=FOLDER",
                        e);
            }
            throw e;
        }
        return copy;
    }

    /** Deletes the copies. */
    @Override
    public void close() throws IOException {
        for (Path copy : copies) {
            Folders.delete(copy);
        }
    }
}
