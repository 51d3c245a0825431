package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.RepositoryRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

class ValkeyDifferencesTest {
    @Test
    void theTesterAllowsExactlyWhatThePageLists() throws IOException {
        String page = Files.readString(RepositoryRoot.find().resolve("server/docs/reference/differences.md"));

        List<String> listed = page.replace("\n  ", " ")
                .lines()
                .dropWhile(line -> !line.equals("## Where Valkey differs"))
                .dropWhile(line -> !line.startsWith("* "))
                .takeWhile(line -> line.startsWith("* "))
                .map(line -> line.substring(2))
                .sorted()
                .toList();

        assertEquals(List.copyOf(ValkeyDifferences.reasons()), listed);
    }
}
