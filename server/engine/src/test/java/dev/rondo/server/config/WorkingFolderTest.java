package dev.rondo.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Relative paths and patterns of include and dir. The expected files are those that redis-server reads. */
class WorkingFolderTest {
    @TempDir
    private Path start;

    private Path write(String name, String... lines) throws IOException {
        Path file = start.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.write(file, List.of(lines));
    }

    private ConfigReader reader(String... lines) throws IOException {
        return new ConfigReader(new Config(), start).file(write("etc/rondo.conf", lines));
    }

    private String refusal(String... lines) {
        return assertThrows(ConfigException.class, () -> reader(lines).finish()).getMessage();
    }

    @ParameterizedTest
    @ValueSource(strings = {"conf.d/*.conf", "conf.d/a.conf", "*/a.conf", "conf.?/[^b].conf", "../d*/conf.d/[!b]*"})
    void anIncludeStartsAtTheDirBeforeIt(String path) throws Exception {
        write("data/conf.d/a.conf", "requirepass s3cret");
        write("data/dump.rdb");
        Config config = reader("dir ./data", "include " + path).finish();
        assertEquals("s3cret", config.text(Config.REQUIRE_PASS));
    }

    @Test
    void anIncludeBeforeDirStartsAtTheWorkingDirectory() throws Exception {
        write("conf.d/a.conf", "requirepass s3cret");
        write("etc/conf.d/a.conf", "requirepass beside-the-file");
        assertEquals(
                "s3cret", reader("include conf.d/*.conf", "dir data").finish().text(Config.REQUIRE_PASS));
    }

    @Test
    void theDirOfAnIncludedFileAppliesToLaterLines() throws Exception {
        write("folder.conf", "dir data");
        write("data/7001/a.conf", "requirepass s3cret");
        Config config =
                reader("include folder.conf", "dir 7001", "include a.conf").finish();
        assertEquals("s3cret", config.text(Config.REQUIRE_PASS));
        assertEquals(start.resolve("data/7001"), config.dir());
    }

    @Test
    void theOptionDirStartsAtTheWorkingDirectory() throws Exception {
        Config config = reader("dir /var/lib/redis").option("dir", "data/7001").finish();
        assertEquals(start.resolve("data/7001"), config.dir());
    }

    @Test
    void anIncludeThatMayMeanTheWorkingDirectoryIsRefused() throws Exception {
        Path other = write("conf.d/a.conf", "requirepass s3cret");
        assertEquals(
                start.resolve("etc/rondo.conf") + ", line 2: include: the path starts at dir, and so means " + start
                        + "/data/conf.d/*.conf, but there is also " + other + "; give an absolute path",
                refusal("dir ./data", "include conf.d/*.conf"));
        assertEquals(
                "s3cret", reader("dir ./", "include conf.d/*.conf").finish().text(Config.REQUIRE_PASS));
    }

    @Test
    void aSecondDirThatMayMeanTheFolderOfANodeIsRefused() throws Exception {
        write("7001/rondo.lock");
        assertTrue(refusal("dir data", "dir 7001").endsWith("7001 is the folder of a node; give an absolute path"));
        assertEquals(
                start.resolve("./7001"), reader("dir ./", "dir 7001").finish().dir());
    }

    @Test
    void aPatternPassesOverHiddenFilesAndFolders() throws Exception {
        write("d[1]/conf.d/{a}.conf", "requirepass s3cret");
        write("d[1]/conf.d/.hidden", "timeout 5");
        write("d[1]/conf.d/old/a.conf", "timeout 6");
        Config config =
                reader("dir d[1]", "include conf.d/*", "include conf.d/{a}*").finish();
        assertEquals("s3cret", config.text(Config.REQUIRE_PASS));
        assertEquals(0, config.get(Config.TIMEOUT));
        assertEquals(Set.of(), config.effectless());
    }

    @Test
    void aPatternWithoutFilesIsNamedInTheLog() throws Exception {
        assertEquals(
                Set.of("include none/* (no file matches)"),
                reader("include none/*").finish().effectless());
    }

    @Test
    void aMatchThatCannotBeReadIsRefused() throws Exception {
        Files.createSymbolicLink(start.resolve("a.conf"), start.resolve("not-mounted"));
        assertTrue(refusal("include *.conf").endsWith("a.conf can't be read: there is no such file"));
        assertTrue(refusal("include [a").endsWith("a pattern can have *, ? and lists such as [a-z]"));
    }
}
