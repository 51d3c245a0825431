package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Keeps the comments of all modules as narrow as the code. */
class CommentWidthTest {
    private static final int MAX_COLUMNS = 120;

    private static final Pattern COMMENT = Pattern.compile(" *(/\\*|\\*|//)");

    /** The formatter wraps code, but not comments. */
    @Test
    void linesOfCommentsFitOnTheScreen() throws IOException {
        List<String> longer = new ArrayList<>();
        for (Path source : Sources.all()) {
            Files.readString(source)
                    .lines()
                    .filter(line ->
                            line.length() > MAX_COLUMNS && COMMENT.matcher(line).lookingAt())
                    .forEach(line -> longer.add(source + ": " + line.strip()));
        }
        assertEquals(List.of(), longer, "A line of a comment has at most " + MAX_COLUMNS + " characters");
    }
}
