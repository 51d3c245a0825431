package dev.rondo.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The launcher names methods for the JVM's compiler. The JVM silently ignores a name that no method has any more. */
class CompilerDirectivesTest {
    private static final String PRINT_FLAGS = "eval \"$(sed -n '/^jvm_flags()/,/^}/p' ../rondo)\"; jvm_flags";
    private static final Pattern OWN_METHODS = Pattern.compile("CompileCommand=\\w+,(dev\\.rondo\\.[^,\\s]+)");

    private static List<String> patternsOfLauncher() throws IOException {
        Process shell = new ProcessBuilder("sh", "-c", "collector=G1 java_major=17; " + PRINT_FLAGS).start();
        String flags = new String(shell.getInputStream().readAllBytes(), UTF_8);
        return OWN_METHODS.matcher(flags).results().map(flag -> flag.group(1)).toList();
    }

    private static boolean matchesAny(String pattern, List<String> methods) {
        Pattern regex = Pattern.compile(Pattern.quote(pattern).replace("*", "\\E.*\\Q"));
        return methods.stream().anyMatch(regex.asMatchPredicate());
    }

    @Test
    void everyNamedMethodExists() throws IOException {
        List<String> methods = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests()).importPackages("dev.rondo").stream()
                        .flatMap(type -> type.getMethods().stream())
                        .map(method -> method.getOwner().getName() + "::" + method.getName())
                        .toList();
        List<String> patterns = patternsOfLauncher();

        assertTrue(patterns.contains("dev.rondo.server.keyspace.Slot::lock"), patterns::toString);
        assertFalse(matchesAny("dev.rondo.server.keyspace.Slot::missing*", methods));
        assertEquals(
                List.of(),
                patterns.stream().filter(each -> !matchesAny(each, methods)).toList());
    }
}
