package dev.rondo.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files in the form of redis.conf, and options of the command line. */
class ConfigReaderTest {
    @TempDir
    private Path folder;

    private Path file(String... lines) throws IOException {
        return Files.write(folder.resolve("rondo.conf"), List.of(lines));
    }

    @Test
    void linesSetDirectives() throws Exception {
        Config config = new Config()
                .read(file(
                        "# a comment",
                        "",
                        "  port 7001  ",
                        "BIND 127.0.0.1 ::1",
                        "requirepass \"a b\\\"c\"",
                        "cluster-name 'it\\'s'",
                        "client-output-buffer-limit pubsub 1mb 512kb 30",
                        "client-output-buffer-limit normal 7 0 0"));
        assertEquals(7001, config.get(Config.PORT));
        assertEquals(List.of("127.0.0.1", "::1"), config.get(Config.BIND));
        assertEquals("a b\"c", config.text(Config.REQUIRE_PASS));
        assertEquals("it's", config.get(Config.CLUSTER_NAME));
        assertEquals(
                "normal 7 0 0 slave 268435456 67108864 60 pubsub 1048576 524288 30", config.text(Config.OUTPUT_LIMITS));
    }

    private static Config commandLine(String... words) throws ConfigException {
        return ConfigReader.read(List.of(words), Map.of());
    }

    @Test
    void theCommandLineIsThatOfRedisServer() throws Exception {
        String named = file("port 7001", "timeout 5").toString();
        Config config = commandLine(
                "--port", "7002", named, "--bind", "127.0.0.1", "::1", "--requirepass", "--a b", "--maxclients=9");
        assertEquals(7002, config.get(Config.PORT));
        assertEquals(5, config.get(Config.TIMEOUT));
        assertEquals(List.of("127.0.0.1", "::1"), config.get(Config.BIND));
        assertEquals("--a b", config.text(Config.REQUIRE_PASS));
        assertEquals(9, config.get(Config.MAX_CLIENTS));
    }

    @Test
    void directivesWithSeveralWordsEndAtTheNextOption() throws Exception {
        Config config = commandLine("--bind", "127.0.0.1", "--requirepass=secret", "--save", "60", "1", "--port=7002");
        assertEquals(List.of("127.0.0.1"), config.get(Config.BIND));
        assertEquals("secret", config.text(Config.REQUIRE_PASS));
        assertEquals("60 1", config.text(Config.SAVE));
        assertEquals(7002, config.get(Config.PORT));
        assertEquals(
                "--requirepas: there is no such directive",
                assertThrows(ConfigException.class, () -> commandLine("--bind", "127.0.0.1", "--requirepas", "secret"))
                        .getMessage());
        assertEquals(
                "--port: a value is missing",
                assertThrows(ConfigException.class, () -> commandLine("--port", "--timeout=1"))
                        .getMessage());
    }

    @Test
    void anOptionAndItsValueMayBeOneWord() throws Exception {
        Config config = commandLine("--requirepass s3=cret", "--save 60 1", "--masterauth 'a b'", "--port ", "7002");
        assertEquals("s3=cret", config.text(Config.REQUIRE_PASS));
        assertEquals("60 1", config.text(Config.SAVE));
        assertEquals("a b", config.text(Config.MASTER_AUTH));
        assertEquals(7002, config.get(Config.PORT));
    }

    @Test
    void usersAndIncludesAreOptionsToo() throws Exception {
        file("requirepass included");
        Config config = commandLine("--user", "alice", "on", ">a b", "--dir", folder.toString(), "--include", "*.conf");
        assertEquals(
                List.of("on", ">a b"),
                config.users().rules().get("alice").stream().map(Ascii::string).toList());
        assertEquals("included", config.text(Config.REQUIRE_PASS));
    }

    /** The words are separated by strokes. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--requirepass my s3cret",
                "--requirepass \"s3cret",
                "--requirepas s3cret",
                "--requirepas|my|s3cret",
                "--requirepass|my|s3cret",
                "--requirepass:s3cret",
                "--requirepasss3cret",
                "requirepass|s3cret",
                "requirepass s3cret",
                "-requirepass=s3cret",
                "-a|s3cret",
                "--port|7001|requirepass=s3cret",
                "--port|--requirepass s3cret|--masterauth|my|s3cret",
                "--bind|127.0.0.1 --requirepass s3cret",
                "--join|redis://:s3cret@localhost:1",
                "--replicaof|redis://:s3cret@localhost|1",
                "--backup-target|s3://key:s3cret@bucket",
                "--cluster-secret|s3cret\u00ff"
            })
    void noErrorOfTheCommandLineShowsAPassword(String words) {
        String message = assertThrows(ConfigException.class, () -> commandLine(words.split("\\|", -1)))
                .getMessage();
        assertFalse(message.contains("s3cret"), message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "requirepass \"s3cret",
                "requirepas s3cret",
                "requirepass=s3cret",
                "requirepass=s3cret x",
                "s3cret",
                "\"requirepass s3cret\" x",
                "port 7001 requirepass s3cret",
                "primaryauth my s3cret",
                "tls-key-file-pass 's3cret",
                "sentinel auth-pass mymaster s3cret",
                "loadmodule x.so PASSWORD s3cret",
                "usr alice on >s3cret",
                "backup-target s3://key:s3cret@bucket",
                "\u00a0requirepass s3cret",
                "\"\" s3cret"
            })
    void noErrorOfAFileShowsAPassword(String line) throws IOException {
        Path file = file(line);
        String message = assertThrows(ConfigException.class, () -> new Config().read(file))
                .getMessage();
        assertTrue(message.startsWith(file + ", line 1: "), message);
        assertFalse(message.contains("s3cret"), message);
    }

    @Test
    void aWrongCommandLineIsExplained() {
        assertEquals(
                "2 directives can't be followed:\n  --nosuch: there is no such directive\n  --port: a value is missing",
                assertThrows(ConfigException.class, () -> commandLine("--nosuch", "1", "--port", "--timeout", "1"))
                        .getMessage());
        assertEquals(
                "there can be only one configuration file; an option begins with --",
                assertThrows(ConfigException.class, () -> commandLine("a.conf", "b.conf"))
                        .getMessage());
    }

    @Test
    void aWrongLineIsNamedWithItsReason() throws IOException {
        assertRefused("nosuch: there is no such directive", "nosuch 3");
        assertRefused("port: wrong number of arguments", "port");
        assertRefused("port: wrong number of arguments", "port 1 2");
        assertRefused("unbalanced quotes", "dir \"a");
        assertRefused("port: argument must be between 0 and 65535 inclusive", "port 70000");
        assertRefused(
                "loadmodule: Rondo has JSON and the filters built in, and loads no modules; leave it out",
                "loadmodule x.so");
    }

    private void assertRefused(String sentence, String line) throws IOException {
        Path file = file("# first", line);
        assertEquals(
                file + ", line 2: " + sentence,
                assertThrows(ConfigException.class, () -> new Config().read(file))
                        .getMessage());
    }

    @Test
    void everythingThatIsRefusedIsToldAtOnce() throws IOException {
        Path file = file(
                "slaveof b",
                "port 7001",
                "replicaof a 70000",
                "socket-mark-id 1",
                "rename-command x",
                "maxmemory lots");
        String message = assertThrows(
                        ConfigException.class,
                        () -> new ConfigReader(new Config())
                                .file(file)
                                .option("hz", "often")
                                .finish())
                .getMessage();
        List<String> lines = message.lines().toList();
        assertEquals("6 directives can't be followed:", lines.get(0));
        for (int i = 1; i <= 5; i++) {
            assertTrue(
                    lines.get(i)
                            .startsWith("  " + file + ", line "
                                    + List.of(1, 3, 4, 5, 6).get(i - 1) + ": "),
                    message);
        }
        assertEquals("  --hz: argument couldn't be parsed into an integer", lines.get(6));
    }

    @Test
    void anOptionSettlesWhatTheFileSaid() throws Exception {
        Config config = new ConfigReader(new Config())
                .file(file("appendonly yes", "save 900 1", "save 60 1000", "port 7001"))
                .option("appendonly", "no")
                .option("save", "")
                .option("port", "7002")
                .finish();
        assertEquals(7002, config.get(Config.PORT));
        assertFalse(config.savesKeys());
    }

    @Test
    void linesWithSavePointsAddUp() throws Exception {
        Config config = new Config().read(file("save 900 1", "save 60 1000 5 7"));
        assertEquals("900 1 60 1000 5 7", config.text(Config.SAVE));
    }

    @Test
    void filesIncludeOthers() throws Exception {
        Files.writeString(folder.resolve("b.part"), "hz 20\ntimeout 5\n");
        Files.writeString(folder.resolve("a.part"), "hz 30\nmaxclients 7\n");
        Config config = new Config()
                .read(file(
                        "timeout 3", "include " + folder + "/*.part", "include " + folder + "/none/*", "maxclients 8"));
        assertEquals(20, config.get(Config.HZ), "in the order of their names");
        assertEquals(5, config.get(Config.TIMEOUT));
        assertEquals(8, config.get(Config.MAX_CLIENTS));
        assertEquals(folder.resolve("rondo.conf"), config.file());

        Path itself = file("include " + folder + "/rondo.conf");
        assertTrue(assertThrows(ConfigException.class, () -> new Config().read(itself))
                .getMessage()
                .endsWith("more than 16 files include one another"));
        Path missing = file("include " + folder + "/missing.conf");
        assertEquals(
                "the configuration file " + folder + "/missing.conf can't be read: there is no such file",
                assertThrows(ConfigException.class, () -> new Config().read(missing))
                        .getMessage());
    }

    @Test
    void linesOfOtherVersionsAndOfBundledModulesAreUnderstoodAndKept() throws Exception {
        Path file = file(
                "loadmodule /usr/lib/rejson.so",
                "loadmodule libvalkey_bloom.so A 1",
                "loadmodule ./modules/redisearch/redisearch.so",
                "search-timeout 5",
                "gopher-enabled no",
                "primaryauth secret",
                "cluster-slot-stats-enabled cpu net");
        Config config = new Config().read(file);
        assertEquals(
                List.of(
                        "the arguments of loadmodule libvalkey_bloom.so",
                        "loadmodule redisearch.so",
                        "search-timeout",
                        "gopher-enabled"),
                List.copyOf(config.effectless()));
        assertEquals("secret", config.text(Config.MASTER_AUTH));
        assertEquals(true, config.get(Config.SLOT_STATS));
        config.rewrite();
        assertEquals(config.effectless(), new Config().read(file).effectless());
    }

    @Test
    void renamesAreCheckedAndKeptButNeverShown() throws Exception {
        assertRefused("rename-command: wrong number of arguments", "rename-command CONFIG my secret");
        assertThrows(
                ConfigException.class, () -> commandLine("--rename-command", "a", "x", "--rename-command", "b", "X"));
        Path file = file("rename-command NOSUCH secret");
        new Config().read(file).rewrite();
        for (Config config : List.of(new Config().read(file), commandLine("--rename-command", "nosuch", ""))) {
            assertEquals(
                    "rename-command nosuch: there is no such command",
                    assertThrows(StartException.class, () -> config.renames().of(List.of()))
                            .getMessage());
        }
    }
}
