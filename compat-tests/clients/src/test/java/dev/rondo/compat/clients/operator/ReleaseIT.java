package dev.rondo.compat.clients.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RepositoryRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The release of the last commit, and projects of users that add its {@code rondo-junit}. */
@Tag("soak")
class ReleaseIT {
    private static final int TIMEOUT_S = 900;
    private static final Path ROOT = RepositoryRoot.find();
    private static final Path PROJECTS = ROOT.resolve("compat-tests/clients/src/test/projects");

    @TempDir
    private static Path folder;

    private static Path release;
    private static Path localRepository;
    private static String version;

    @BeforeAll
    static void buildTheRelease() throws IOException {
        release = build("first");
        Path artifacts = release.resolve("maven-repository/dev/rondo");
        version = list(artifacts.resolve("rondo-junit")).get(0).getFileName().toString();

        // The user's own repository gets no Rondo, and no download is repeated.
        localRepository = Files.createDirectory(folder.resolve("repository"));
        Path usual = Path.of(System.getProperty("localRepository"));
        for (Path group : list(usual)) {
            if (!group.endsWith("dev")) {
                Files.createSymbolicLink(localRepository.resolve(group.getFileName()), group);
            }
        }
        Files.createSymbolicLink(
                Files.createDirectory(localRepository.resolve("dev")).resolve("rondo"), artifacts);
    }

    private static Path build(String name) {
        Path out = folder.resolve(name);
        run(ROOT.resolve("server/packaging/release.sh").toString(), out.toString());
        return out;
    }

    private static List<Path> list(Path parent) throws IOException {
        try (Stream<Path> files = Files.list(parent)) {
            return files.toList();
        }
    }

    private static String run(String... command) {
        return Program.output(List.of(command), TIMEOUT_S);
    }

    @Test
    void itHasAllFilesWithTheirChecksums() throws IOException {
        run("env", "-C", release.toString(), "sha256sum", "--check", "--strict", "SHA256SUMS");
        String sums = Files.readString(release.resolve("SHA256SUMS")).replace(version, "V");
        for (String file : List.of(
                "rondo-V.tar.gz",
                "rondo_V_all.deb",
                "rondo-chart-V.tgz",
                "rondo-junit-V.jar",
                "rondo-junit-V-sources.jar",
                "rondo-node-V-javadoc.jar")) {
            assertTrue(sums.contains(file + "\n"), file);
        }
        for (String list : List.of("rondo-V.cdx.json", "rondo-junit-V.cdx.json", "THIRD-PARTY-NOTICES.txt")) {
            assertTrue(
                    Files.readString(release.resolve(list.replace("V", version)))
                            .contains("netty-handler"),
                    list);
        }
    }

    @Test
    void aSecondBuildGivesTheSameFiles() throws IOException {
        assertEquals(
                Files.readString(release.resolve("SHA256SUMS")),
                Files.readString(build("second").resolve("SHA256SUMS")));
    }

    /** @param parts the folders that make a project together */
    @ParameterizedTest
    @ValueSource(strings = {"spring-boot spring-boot-3", "spring-boot spring-boot-4", "jedis", "redisson"})
    void aFreshProjectPassesItsTests(String parts, @TempDir Path project) {
        for (String part : parts.split(" ")) {
            run("cp", "-r", PROJECTS.resolve(part) + "/.", project.toString());
        }
        String output = run(
                "env",
                "-C",
                project.toString(),
                "JAVA_HOME=" + System.getProperty("java.home"),
                "mvn",
                "-B",
                "-ntp",
                "-Dmaven.repo.local=" + localRepository,
                "-Drondo.version=" + version,
                "test");
        assertTrue(output.matches("(?s).*Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0\n.*"), output);
    }
}
