package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the comments of all modules as narrow as the code. */
class CommentWidthTest {
    private static final int MAX_COLUMNS = 120;

    private static final Path ROOT = Path.of("..");
    /** A module inside another one has only a POM. */
    private static final Pattern MODULE = Pattern.compile("<module>([^/]+)</module>");

    private static final Pattern COMMENT = Pattern.compile(" *(/\\*|\\*|//)");

    /** The source files of all modules, as paths from the root of the project. */
    private static List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        Matcher module = MODULE.matcher(Files.readString(ROOT.resolve("pom.xml")));
        while (module.find()) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module.group(1)).resolve("src"))) {
                files.filter(file -> file.toString().endsWith(".java"))
                        .map(ROOT::relativize)
                        .sorted()
                        .forEach(sources::add);
            }
        }
        assertFalse(sources.isEmpty(), "no source files found");
        return sources;
    }

    /** The formatter wraps code, but not comments. */
    @Test
    void linesOfCommentsFitOnTheScreen() throws IOException {
        List<String> longer = new ArrayList<>();
        for (Path source : sources()) {
            Files.readString(ROOT.resolve(source))
                    .lines()
                    .filter(line ->
                            line.length() > MAX_COLUMNS && COMMENT.matcher(line).lookingAt())
                    .forEach(line -> longer.add(source + ": " + line.strip()));
        }
        assertEquals(List.of(), longer, "A line of a comment has at most " + MAX_COLUMNS + " characters");
    }
}
