package dev.rondo.compat.testkit.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OfflineAuditTest {
    private static final String ADVISORY = """
            {"id": "TEST-1", "summary": "made up", "affected": [{
              "package": {"ecosystem": "Maven", "name": "org.example:lib"},
              "versions": ["7.7"],
              "ranges": [
                {"type": "ECOSYSTEM", "events": [{"introduced": "0"}, {"fixed": "1.10.0.Final"}]},
                {"type": "ECOSYSTEM", "events": [{"introduced": "2.0"}, {"last_affected": "2.0"}]},
                {"type": "ECOSYSTEM", "events": [{"fixed": "3.5"}, {"introduced": "9.0"}, {"introduced": "3.0"}]}]}]}
            """;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @TempDir
    Path folder;

    private Path database(String json) throws IOException {
        Path file = folder.resolve("all.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            zip.putNextEntry(new ZipEntry("TEST-1.json"));
            zip.write(json.getBytes(StandardCharsets.UTF_8));
        }
        return file;
    }

    private int audit(Path database, String artifactAndVersion) {
        return OfflineAudit.run(
                database,
                List.of("pkg:maven/org.example/" + artifactAndVersion),
                new PrintStream(output, true, StandardCharsets.UTF_8));
    }

    @Test
    void versionsAreComparedAsMavenDoes() throws IOException {
        Path database = database(ADVISORY);

        List<String> affected = Stream.of(
                        "0-alpha", "1.9.0.Final", "1.10.0.CR1", "1.10.0.Final", "2.0", "2.1", "3.4", "3.5", "7.7", "10")
                .filter(version -> audit(database, "lib@" + version) == 1)
                .toList();

        assertEquals(List.of("0-alpha", "1.9.0.Final", "1.10.0.CR1", "2.0", "3.4", "7.7", "10"), affected);
        assertTrue(output.toString(StandardCharsets.UTF_8).contains("lib@7.7: https://osv.dev/vulnerability/TEST-1"));
    }

    @Test
    void otherLibrariesAndWithdrawnAdvisoriesDoNotCount() throws IOException {
        assertEquals(0, audit(database(ADVISORY), "other@1.0"));
        assertEquals(0, audit(database(ADVISORY.replace("summary", "withdrawn")), "lib@1.0"));
    }

    @Test
    void aUselessDatabaseIsNoCleanResult() throws IOException {
        assertEquals(2, audit(folder.resolve("missing.zip"), "lib@1.0"));
        assertEquals(2, audit(database(ADVISORY.replace("events", "other")), "lib@1.0"));
        assertEquals(2, audit(database("{ torn"), "lib@1.0"));
        assertEquals(2, audit(database(ADVISORY.replace("Maven", "npm")), "lib@1.0"));
    }
}
