package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Program;
import java.io.File;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An installed Valkey or Redis. */
record Peer(Path program, String product, Version version) {
    private static final Pattern VERSION = Pattern.compile(" v=([0-9.]+)");
    private static final int TIMEOUT_S = 10;

    /** The one with the highest version number in the folders of a search path. */
    static Peer newestIn(String searchPath) {
        return Stream.of(searchPath.split(File.pathSeparator))
                .flatMap(folder -> Stream.of(Path.of(folder, "valkey-server"), Path.of(folder, "redis-server")))
                .filter(Files::isExecutable)
                .map(Peer::of)
                .max(Comparator.comparing(Peer::version))
                .orElseThrow(() -> new IllegalStateException("The PATH has neither valkey-server nor redis-server."));
    }

    static Peer of(Path file) {
        Path program = file.toAbsolutePath();
        String line = Program.output(List.of(program.toString(), "--version"), TIMEOUT_S);
        Matcher version = VERSION.matcher(line);
        if (!version.find()) {
            throw new IllegalStateException(program + " is neither Valkey nor Redis: " + line.strip());
        }
        return new Peer(program, line.startsWith("Redis") ? "Redis" : "Valkey", Version.parse(version.group(1)));
    }

    String name() {
        return product + " " + version;
    }
}
