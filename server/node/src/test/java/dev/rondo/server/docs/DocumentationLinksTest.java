package dev.rondo.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader can reach every page, and no link leads nowhere. */
class DocumentationLinksTest {
    private static final Path DOCS = Repository.ROOT.resolve("server/docs");
    private static final Path INDEX = DOCS.resolve("README.md");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```.*?```");
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\(([^):\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

    private static List<String> find(Pattern pattern, Path page) throws IOException {
        String prose = CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
        return pattern.matcher(prose).results().map(match -> match.group(1)).toList();
    }

    /** The anchors that GitHub makes from the headings. */
    private static List<String> anchors(Path page) throws IOException {
        return find(HEADING, page).stream()
                .map(heading -> heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w -]", "")
                        .replace(' ', '-'))
                .toList();
    }

    private static List<String> brokenLinks(Path page) throws IOException {
        List<String> broken = new ArrayList<>();
        for (String link : find(RELATIVE_LINK, page)) {
            String[] parts = link.split("#", 2);
            Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
            if (!Files.exists(target) || (parts.length == 2 && !anchors(target).contains(parts[1]))) {
                broken.add(link);
            }
        }
        return broken;
    }

    @Test
    void everyRelativeLinkAndAnchorResolves() throws IOException {
        List<Path> pages = Repository.filesEndingWith(".md");
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            brokenLinks(page).forEach(link -> broken.add(Repository.ROOT.relativize(page) + ": " + link));
        }

        assertTrue(pages.contains(INDEX));
        assertEquals(List.of(), broken);
    }

    @Test
    void aMissingFileOrHeadingIsNoticed(@TempDir Path folder) throws IOException {
        Path page = Files.writeString(folder.resolve("a.md"), """
                # A node's `dir`
                [good](#a-nodes-dir) [good](a.md) [bad](b.md) [bad](a.md#comment)
                ```
                # comment
                ```
                """);

        assertEquals(List.of("b.md", "a.md#comment"), brokenLinks(page));
    }

    @Test
    void theIndexNamesEveryPage() throws IOException {
        List<String> links = find(RELATIVE_LINK, INDEX);
        List<Path> missing = Repository.filesEndingWith(".md").stream()
                .filter(page -> page.startsWith(DOCS) && !page.equals(INDEX))
                .filter(page -> !links.contains(DOCS.relativize(page).toString()))
                .toList();

        assertEquals(List.of(), missing);
    }
}
