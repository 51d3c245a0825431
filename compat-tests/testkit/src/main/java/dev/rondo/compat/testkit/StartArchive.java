package dev.rondo.compat.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The launcher's archive of the classes that a node needs to start. With it, a start takes half the processor time. The
 * launcher makes it after each build, when it starts Rondo for the first time.
 */
final class StartArchive {
    private static final List<String> FLAGS = prepare();

    private StartArchive() {}

    /**
     * JVM flags that use the archive. Empty if this JVM cannot make one, and since Java 25: there the launcher makes a
     * cache that fits only its own flags.
     */
    static List<String> flags() {
        return FLAGS;
    }

    /** Has the archive made now. Otherwise, nodes that the launcher starts together would each make one. */
    static void ensureExists() {
        // The initialization of this class has done it.
    }

    private static List<String> prepare() {
        Path root = RepositoryRoot.find();
        ChildProcessBuilder launcher = new ChildProcessBuilder(
                        root.resolve("rondo").toString(), "--version")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        try {
            launcher.start().waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
        Path archive =
                root.resolve("server/cli/target/start-" + Runtime.version().feature() + ".jsa");
        return Files.exists(archive)
                ? List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds=off", "-Xlog:cds+dynamic=off")
                : List.of();
    }
}
