package dev.rondo.server.docs;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** The files of the clone in which the tests run. */
final class Repository {
    static final Path ROOT = root();

    private static final Set<String> GENERATED_FOLDERS = Set.of("target", "node_modules");

    private Repository() {}

    private static Path root() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.exists(folder.resolve("CONTRIBUTING.md"))) {
            folder = Objects.requireNonNull(folder.getParent(), "the tests must run inside a clone");
        }
        return folder;
    }

    /** Finds files by the end of their paths. Skips hidden files and the results of builds. */
    static List<Path> filesEndingWith(String suffix) throws IOException {
        List<Path> found = new ArrayList<>();
        collect(ROOT, suffix, found);
        return found;
    }

    private static void collect(Path folder, String suffix, List<Path> found) throws IOException {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(folder, "[!.]*")) {
            for (Path child : children) {
                if (child.toString().endsWith(suffix)) {
                    found.add(child);
                } else if (Files.isDirectory(child)
                        && !GENERATED_FOLDERS.contains(child.getFileName().toString())) {
                    collect(child, suffix, found);
                }
            }
        }
    }
}
