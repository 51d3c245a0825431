package dev.rondo.compat.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The launcher's archive of the classes that a node needs to start. With it, a start takes half the processor time. The
 * launcher makes it after each build, when it starts Rondo for the first time.
 */
public final class StartArchive {
    /** The flags of the launcher without which the JVM refuses the archive. */
    private static final List<String> SHARED_FLAGS = List.of(
            "-XX:-UseCompactObjectHeaders",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");

    private static final Optional<Path> FILE = prepare();

    private StartArchive() {}

    /** Empty if this JVM cannot make an archive, or with {@code RONDO_CLASS_ARCHIVE=no}. */
    public static Optional<Path> file() {
        return FILE;
    }

    /** JVM flags that use the archive. */
    static List<String> flags() {
        Stream<String> use = FILE.stream().flatMap(file -> Stream.of("-XX:AOTCache=" + file, "-Xlog:aot=off"));
        return Stream.concat(SHARED_FLAGS.stream(), use).toList();
    }

    /** Has the archive made now. Otherwise, nodes that the launcher starts together would each make one. */
    static void ensureExists() {
        // The initialization of this class has done it.
    }

    private static Optional<Path> prepare() {
        if ("no".equals(System.getenv("RONDO_CLASS_ARCHIVE"))) {
            return Optional.empty();
        }
        Path root = RepositoryRoot.find();
        ChildProcessBuilder launcher = new ChildProcessBuilder(
                        root.resolve("rondo").toString(), "--version")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        try {
            launcher.start().waitFor();
            // The launcher has removed the archives of other builds and JVMs.
            try (Stream<Path> files = Files.list(root.resolve("server/cli/target"))) {
                return files.filter(file -> file.toString().endsWith(".jsa")).findAny();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
