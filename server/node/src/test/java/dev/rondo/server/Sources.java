package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The Java files of all modules. */
final class Sources {
    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");

    private Sources() {}

    static List<Path> all() throws IOException {
        List<Path> sources = new ArrayList<>();
        collect(Path.of("../.."), sources);
        assertFalse(sources.isEmpty(), "no source files found");
        return sources;
    }

    private static void collect(Path module, List<Path> sources) throws IOException {
        if (Files.isDirectory(module.resolve("src"))) {
            try (Stream<Path> files = Files.walk(module.resolve("src"))) {
                files.filter(file -> file.toString().endsWith(".java")).sorted().forEach(sources::add);
            }
        }
        Matcher child = MODULE.matcher(Files.readString(module.resolve("pom.xml")));
        while (child.find()) {
            collect(module.resolve(child.group(1)), sources);
        }
    }
}
