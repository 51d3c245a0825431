package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each promise on the list belongs to a page of the manual, and names tests that really run. The list shows which of
 * them continuous integration leaves out. {@code DocumentationLinksTest} checks that the pages and anchors exist.
 */
class PromisesTest {
    private static final Path PAGE = Path.of("../docs/reference/promises.md");
    private static final Pattern TEST = Pattern.compile("`([A-Z]\\w*(?:Test|IT))\\.(\\w+)`( \\(soak\\))?");
    private static final Pattern LINK_TO_PAGE = Pattern.compile("]\\([^):\\s]+\\.md(#[^)\\s]+)?\\)");
    private static final String NOT_IN_CI = "**Not in CI:** ";
    private static final Set<String> TEST_ANNOTATIONS =
            Set.of("Test", "ParameterizedTest", "RepeatedTest", "TestFactory", "Property", "Example");

    private static final String HEADING = "## [A page](page.md#anchor)";

    private List<Path> samples = List.of();

    /** {@code ./rondo test all}, which continuous integration runs, has all tests but the soak tests. */
    private enum Tier {
        CI,
        SOAK
    }

    // ---- the page ----

    private static List<String> faults(List<String> page, List<Path> sources) throws IOException {
        Map<String, Tier> tiers = tiers(String.join("\n", page), sources);
        List<String> faults = new ArrayList<>();
        String heading = "";
        for (String line : page) {
            if (line.startsWith("#")) {
                heading = line;
            } else if (line.startsWith("| ") && !line.equals("| promise | test |")) {
                if (!LINK_TO_PAGE.matcher(heading).find()) {
                    faults.add("its heading names no page: " + line);
                }
                faults.addAll(faultsOfRow(line, tiers));
            }
        }
        return faults;
    }

    private static List<String> faultsOfRow(String row, Map<String, Tier> tiers) {
        String proof = row.substring(row.lastIndexOf(" | ") + " | ".length());
        if (!TEST.matcher(proof).find() && !proof.contains("`./rondo ")) {
            return List.of("no proof: " + row);
        }
        List<String> faults = new ArrayList<>();
        boolean isInCi = false;
        for (Matcher test = TEST.matcher(proof); test.find(); ) {
            String name = test.group(1) + "." + test.group(2);
            Tier tier = tiers.get(name);
            if (tier == null) {
                faults.add("no test that runs: " + name);
            } else if ((tier == Tier.SOAK) != (test.group(3) != null)) {
                faults.add((tier == Tier.SOAK ? "a soak test: " : "no soak test: ") + name);
            }
            isInCi |= tier == Tier.CI;
        }
        if (faults.isEmpty() && isInCi == proof.startsWith(NOT_IN_CI)) {
            faults.add((isInCi ? "in CI: " : "not in CI: ") + row);
        }
        return faults;
    }

    // ---- the sources ----

    /** Finds the tests that run in the classes that the page names. The keys are {@code Class.method}. */
    private static Map<String, Tier> tiers(String page, List<Path> sources) throws IOException {
        List<Path> named = sources.stream()
                .filter(file -> file.toString().contains("/src/test/"))
                .filter(file ->
                        page.contains("`" + file.getFileName().toString().replace(".java", ".")))
                .toList();
        Map<String, Tier> tiers = new HashMap<>();
        if (named.isEmpty()) {
            return tiers;
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            JavacTask task = (JavacTask)
                    compiler.getTask(null, files, null, null, null, files.getJavaFileObjectsFromPaths(named));
            task.parse()
                    .forEach(unit -> unit.getTypeDecls().forEach(type -> {
                        if (type instanceof ClassTree top) {
                            addTests(top.getSimpleName().toString(), top, Tier.CI, tiers);
                        }
                    }));
        }
        return tiers;
    }

    private static void addTests(String topName, ClassTree type, Tier outer, Map<String, Tier> tiers) {
        if (!canRun(type.getModifiers())) {
            return;
        }
        Tier tier = tier(type.getModifiers(), outer);
        for (Tree member : type.getMembers()) {
            if (member instanceof ClassTree inner && names(inner.getModifiers()).contains("Nested")) {
                addTests(topName, inner, tier, tiers);
            } else if (member instanceof MethodTree method
                    && canRun(method.getModifiers())
                    && names(method.getModifiers()).stream().anyMatch(TEST_ANNOTATIONS::contains)) {
                tiers.put(topName + "." + method.getName(), tier(method.getModifiers(), tier));
            }
        }
    }

    private static boolean canRun(ModifiersTree modifiers) {
        return modifiers.getFlags().stream()
                        .noneMatch(Set.of(Modifier.PRIVATE, Modifier.STATIC, Modifier.ABSTRACT)::contains)
                && names(modifiers).stream()
                        .noneMatch(name -> name.startsWith("Disabled") || name.startsWith("Enabled"));
    }

    private static Tier tier(ModifiersTree modifiers, Tier outer) {
        boolean isSoak = modifiers.getAnnotations().stream()
                .anyMatch(annotation -> name(annotation).equals("Tag")
                        && annotation.getArguments().toString().contains("\"soak\""));
        return isSoak ? Tier.SOAK : outer;
    }

    private static List<String> names(ModifiersTree modifiers) {
        return modifiers.getAnnotations().stream().map(PromisesTest::name).toList();
    }

    private static String name(AnnotationTree annotation) {
        return annotation.getAnnotationType().toString().replaceFirst(".*\\.", "");
    }

    // ---- tests ----

    @BeforeEach
    void writeSamples(@TempDir Path module) throws IOException {
        Path tests = Files.createDirectories(module.resolve("src/test"));
        String sample = """
                class SampleTest {
                    @Test void runs() {}
                    @Test @Tag("soak") void soaks() {}
                    @Test @Disabled void isDisabled() {}
                    @Test private void isPrivate() {}
                    void isNotAnnotated() {}
                    // @Test void isComment() {}
                    @Nested class Inner { @Test void isNested() {} }
                    class Plain { @Test void isNeverFound() {} }
                }
                class OtherTest { @Test void isElsewhere() {} }
                """;
        samples = List.of(
                Files.writeString(tests.resolve("SampleTest.java"), sample),
                Files.writeString(
                        tests.resolve("LongIT.java"), "@Tag(\"soak\") class LongIT { @Test void soaks() {} }"),
                Files.writeString(tests.resolve("OffTest.java"), "@Disabled class OffTest { @Test void runs() {} }"));
    }

    private List<String> faultsOf(String proof) throws IOException {
        return faults(List.of(HEADING, "| It works. | " + proof + " |"), samples);
    }

    private void assertFault(String expected, String proof) throws IOException {
        List<String> faults = faultsOf(proof);
        assertTrue(faults.size() == 1 && faults.get(0).startsWith(expected), faults::toString);
    }

    @Test
    void thePageIsRight() throws IOException {
        assertEquals("", String.join("\n", faults(Files.readAllLines(PAGE), Sources.all())));
    }

    @Test
    void onlyATestThatRunsIsAProof() throws IOException {
        assertEquals(List.of(), faultsOf("`SampleTest.runs`, `SampleTest.isNested`"));
        for (String method : List.of(
                "run", "isDisabled", "isPrivate", "isNotAnnotated", "isComment", "isNeverFound", "isElsewhere")) {
            assertFault("no test that runs", "`SampleTest." + method + "`");
        }
        assertFault("no test that runs", "`OffTest.runs`");
        assertFault("no test that runs", "`NoSuchTest.runs`");
        assertFault("no proof", "We are sure.");
    }

    @Test
    void exactlyTheSoakTestsAreMarked() throws IOException {
        assertEquals(List.of(), faultsOf("`SampleTest.runs`, `SampleTest.soaks` (soak), `LongIT.soaks` (soak)"));
        assertFault("a soak test", "`SampleTest.runs`, `SampleTest.soaks`");
        assertFault("a soak test", "`SampleTest.runs`, `LongIT.soaks`");
        assertFault("no soak test", "`SampleTest.runs` (soak)");
    }

    @Test
    void exactlyThePromisesWithoutATestInCiAreMarked() throws IOException {
        assertEquals(List.of(), faultsOf(NOT_IN_CI + "`LongIT.soaks` (soak), `./rondo chaos`"));
        assertFault("not in CI", "`LongIT.soaks` (soak)");
        assertFault("not in CI", "`./rondo chaos`");
        assertFault("in CI", NOT_IN_CI + "`SampleTest.runs`");
    }

    @Test
    void aPromiseNeedsAPageOfTheManual() throws IOException {
        String row = "| It works. | `SampleTest.runs` |";

        assertEquals(
                List.of("its heading names no page: " + row), faults(List.of(HEADING, row, "## More", row), samples));
    }
}
