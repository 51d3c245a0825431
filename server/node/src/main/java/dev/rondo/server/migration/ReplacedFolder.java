package dev.rondo.server.migration;

import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * A folder that gets new files in place of all its old ones. The folder itself stays, because it can be a mount point
 * or a link to another disk. The new files wait in a subfolder, which the old build ignores.
 */
record ReplacedFolder(Path path) {
    /** Where the new files are written. It has this name for as long as any old file is left. */
    Path prepared() {
        return path.resolve("migration");
    }

    /** The same subfolder after that. So a start after a crash can tell old files from new ones of the same name. */
    private Path arriving() {
        return path.resolve("migrated");
    }

    void discard() throws IOException {
        Folders.delete(prepared());
    }

    /** Does nothing if no files are prepared. Can be repeated after a crash. */
    void replace() throws IOException {
        if (Files.exists(prepared())) {
            for (Path old : filesIn(path)) {
                Files.delete(old);
            }
            Folders.force(path);
            Files.move(prepared(), arriving(), StandardCopyOption.ATOMIC_MOVE);
        }
        if (Files.exists(arriving())) {
            Folders.force(path);
            for (Path file : filesIn(arriving())) {
                Files.move(file, path.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
            }
            Folders.force(path);
            Folders.delete(arriving());
            Folders.force(path);
        }
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> paths = Files.list(folder)) {
            return paths.filter(Files::isRegularFile).toList();
        }
    }
}
