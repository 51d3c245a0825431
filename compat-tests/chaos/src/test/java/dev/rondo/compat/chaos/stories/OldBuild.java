package dev.rondo.compat.chaos.stories;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RepositoryRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The builds that have defined a cluster version. Each is made from the git history, once. */
enum OldBuild {
    VERSION_3("9f1bf9b8"),
    VERSION_4("96691068");

    private static final int BUILD_TIMEOUT_S = 1800;

    private final String commit;

    OldBuild(String commit) {
        this.commit = commit;
    }

    /** The start of a command line that runs a node. The directives follow. */
    List<String> commandLine() throws IOException {
        Path root = RepositoryRoot.find();
        Path sources = root.resolve("target/old-builds").resolve(commit);
        String launcher = sources.resolve("rondo").toString();
        if (!Files.exists(Path.of(launcher))) {
            String archive =
                    Files.createDirectories(sources).resolve("sources.tar").toString();
            run("git", "-C", root.toString(), "archive", "--output", archive, commit);
            run("tar", "-xf", archive, "-C", sources.toString());
        }
        run(launcher, "server", "--help"); // builds the jar and the class archive
        return List.of("env", "RONDO_JAVA_OPTS=-Xmx512m -XX:TieredStopAtLevel=1", launcher, "server");
    }

    private static void run(String... command) {
        Program.output(List.of(command), BUILD_TIMEOUT_S);
    }
}
