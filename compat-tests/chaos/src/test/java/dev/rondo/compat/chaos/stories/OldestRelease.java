package dev.rondo.compat.chaos.stories;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RepositoryRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The oldest build that can be in one cluster with this one. */
final class OldestRelease {
    private static final String COMMIT = "e30f664ebf207ed6b8f556459c82a73cd4093f86";
    private static final int BUILD_TIMEOUT_S = 1800;

    private OldestRelease() {}

    /** The jar that the property {@code rondo.oldest-jar} names. Without it, builds one from the git history, once. */
    static Path jar() throws IOException {
        String given = System.getProperty("rondo.oldest-jar");
        if (given != null) {
            return Path.of(given).toAbsolutePath();
        }
        Path root = RepositoryRoot.find();
        Path sources = root.resolve("target/releases").resolve(COMMIT);
        if (!Files.exists(sources.resolve("rondo"))) {
            String archive =
                    Files.createDirectories(sources).resolve("sources.tar").toString();
            run("git", "-C", root.toString(), "archive", "--output", archive, COMMIT);
            run("tar", "-xf", archive, "-C", sources.toString());
        }
        run(sources.resolve("compat-tests/dev").toString(), "server-jar");
        return sources.resolve("server/cli/target/rondo-server.jar");
    }

    private static void run(String... command) {
        Program.output(List.of(command), BUILD_TIMEOUT_S);
    }
}
