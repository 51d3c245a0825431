package dev.rondo.compat.testkit;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The servers that Rondo is compared with. They may be anywhere on the PATH, also behind another version. A test that
 * needs one has the tag "redis8" or "valkey", and {@code ./rondo test all} leaves it out if the server is missing.
 */
public enum Reference {
    /** It decides where the two differ. */
    REDIS("Redis", "8.8"),
    VALKEY("Valkey", "9.1");

    private static final int TIMEOUT_S = 60;

    private final String title;
    private final @Nullable String program;

    Reference(String product, String version) {
        title = product + " " + version;
        program = find(product.toLowerCase(Locale.ROOT) + "-server", product + " server v=" + version + ".");
    }

    private static @Nullable String find(String name, String versionPrefix) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(folder -> Path.of(folder, name).toAbsolutePath())
                .filter(Files::isExecutable)
                .map(Path::toString)
                .filter(file ->
                        Program.output(List.of(file, "--version"), TIMEOUT_S).startsWith(versionPrefix))
                .findFirst()
                .orElse(null);
    }

    public boolean isInstalled() {
        return program != null;
    }

    /**
     * The path of the server's executable.
     *
     * @throws IllegalStateException if the server is not installed
     */
    public Path program() {
        if (program == null) {
            throw new IllegalStateException(title + " is not on the PATH. ./rondo references installs it.");
        }
        return Path.of(program);
    }

    /** Starts a single server that does not save any data. */
    public ServerProcess start(String... directives) {
        return RedisServers.plainOf(program(), directives);
    }
}
