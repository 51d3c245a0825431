package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the classes and packages of all modules so small that a newcomer can survey them. */
class SourceSizeTest {
    private static final int MAX_LINES = 500;
    private static final int MAX_FILES = 42;
    private static final int MAX_COLUMNS = 120;
    private static final String REASON = "The class is long because";

    private static final Path ROOT = Path.of("..");
    /** A module inside another one has only a POM. */
    private static final Pattern MODULE = Pattern.compile("<module>([^/]+)</module>");

    private static final Pattern COMMENT = Pattern.compile(" *(/\\*|\\*|//)");
    /** Only the comments of top-level classes begin at the start of a line. */
    private static final Pattern CLASS_COMMENT = Pattern.compile("^/\\*\\*.*?\\*/", Pattern.MULTILINE | Pattern.DOTALL);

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

    @Test
    void longClassesSayWhyTheyAreLong() throws IOException {
        List<String> unexplained = new ArrayList<>();
        for (Path source : sources()) {
            String text = Files.readString(ROOT.resolve(source));
            long lines = text.lines().count();
            if (lines > MAX_LINES && !isExplained(text)) {
                unexplained.add(source + " has " + lines + " lines");
            }
        }
        assertEquals(
                List.of(),
                unexplained,
                "Move a part that is a subject of its own to a new class. If there is no such part, end the comment of"
                        + " the class with the reason: \"<p>" + REASON + " ...\"");
    }

    private static boolean isExplained(String text) {
        return CLASS_COMMENT
                .matcher(text)
                .results()
                .map(comment -> comment.group().replaceAll("\\s+(\\* )?", " "))
                .anyMatch(comment -> comment.contains(REASON));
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

    @Test
    void packagesHaveFewFiles() throws IOException {
        Map<Path, Integer> files = new TreeMap<>();
        for (Path source : sources()) {
            if (!source.endsWith("package-info.java")) {
                files.merge(source.getParent(), 1, Integer::sum);
            }
        }
        List<String> large = files.entrySet().stream()
                .filter(each -> each.getValue() > MAX_FILES)
                .map(each -> each.getKey() + " has " + each.getValue() + " files")
                .toList();
        assertEquals(
                List.of(),
                large,
                "Move the classes of one subject to a package of their own. A package has at most " + MAX_FILES
                        + " files");
    }
}
