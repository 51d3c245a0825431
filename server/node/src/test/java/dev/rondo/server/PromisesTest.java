package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The list of promises names only tests that exist, and has no promise without a proof. */
class PromisesTest {
    private static final Path PAGE = Path.of("../docs/reference/promises.md");
    private static final Pattern TEST = Pattern.compile("`([A-Z]\\w*(?:Test|IT))\\.(\\w+)`");

    private static boolean exists(String type, String method, List<Path> sources) throws IOException {
        for (Path file : sources) {
            // Unlike helpers, test methods have no modifier.
            if (file.endsWith(type + ".java") && Files.readString(file).contains("    void " + method + "(")) {
                return true;
            }
        }
        return false;
    }

    private static List<String> missingTests(String text) throws IOException {
        List<Path> sources = Sources.all();
        List<String> missing = new ArrayList<>();
        for (Matcher name = TEST.matcher(text); name.find(); ) {
            if (!exists(name.group(1), name.group(2), sources)) {
                missing.add(name.group());
            }
        }
        return missing;
    }

    @Test
    void everyNamedTestExists() throws IOException {
        assertEquals(List.of(), missingTests(Files.readString(PAGE)));
    }

    @Test
    void aMissingClassOrMethodIsNoticed() throws IOException {
        List<String> names = List.of("`NoSuchTest.everyNamedTestExists`", "`PromisesTest.everyNamed`");

        assertEquals(names, missingTests(String.join(", ", names)));
    }

    @Test
    void everyPromiseNamesATestOrAMeasurement() throws IOException {
        for (String row : Files.readAllLines(PAGE)) {
            if (row.startsWith("| ") && !row.equals("| promise | test |")) {
                String proof = row.substring(row.lastIndexOf(" | "));
                assertTrue(TEST.matcher(proof).find() || proof.contains("`./rondo "), row);
            }
        }
    }
}
