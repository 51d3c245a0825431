package dev.rondo.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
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
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Passwords keep their bytes from each source, and in the file that CONFIG REWRITE writes. */
class CredentialTest {
    private static final String RUSSIAN = "\u043f\u0430\u0440\u043e\u043b\u044c";

    @TempDir
    private Path folder;

    /** With one char for each byte. */
    static Stream<String> passwords() {
        return Stream.of(Ascii.string(RUSSIAN.getBytes(UTF_8)), "p\u00e4ss", "\u0085\u00a0\u00ff\u001f");
    }

    private Path write(String name, String bytes) throws IOException {
        return Files.writeString(folder.resolve(name), bytes, ISO_8859_1);
    }

    private static String password(Map<String, String> environment, String... words) throws ConfigException {
        Config config = ConfigReader.read(List.of(words), environment);
        config.secrets().load();
        return Ascii.string(config.get(Config.REQUIRE_PASS).bytes());
    }

    @ParameterizedTest
    @MethodSource("passwords")
    void everySourceGivesTheSameBytes(String password) throws Exception {
        String file = write("rondo.conf", "requirepass " + password + "\r\n").toString();
        String secret = write("secret", password + "\r\n\n").toString();
        assertEquals(password, password(Map.of(), "--requirepass", password));
        assertEquals(password, password(Map.of(), "--requirepass " + password));
        assertEquals(password, password(Map.of(), file));
        assertEquals(password, password(Map.of(), "--include", file));
        assertEquals(password, password(Map.of(), "--requirepass-file", secret));
        assertEquals(password, password(Map.of("RONDO_REQUIREPASS", password)));
    }

    @Test
    void theJavaApiGivesUtf8() throws Exception {
        Config config = new ConfigReader(new Config())
                .lines("directives", List.of("requirepass " + RUSSIAN, "user " + RUSSIAN + " on"))
                .option("masterauth", RUSSIAN)
                .finish();
        assertArrayEquals(
                RUSSIAN.getBytes(UTF_8), config.get(Config.REQUIRE_PASS).bytes());
        assertArrayEquals(
                RUSSIAN.getBytes(UTF_8), config.get(Config.MASTER_AUTH).bytes());
        assertEquals(
                Set.of(Ascii.string(RUSSIAN.getBytes(UTF_8))),
                config.users().rules().keySet());
        assertThrows(ConfigException.class, new ConfigReader(new Config()).option("requirepass", "\ud800")::finish);
    }

    @Test
    void aRewrittenFileKeepsAllBytesAndGetsNoFurtherLine() throws Exception {
        byte[] all = new byte[256];
        for (int i = 0; i < all.length; i++) {
            all[i] = (byte) i;
        }
        byte[] text = Ascii.bytes("a\"\nmaxclients 7");
        Path file = write("rondo.conf", "");
        Config config = new Config().read(file);
        config.setBytes(Map.of("requirepass", all, "masteruser", all, "zone", text, "rdma-bind", text));
        config.rewrite();
        Config again = new Config().read(file);
        assertArrayEquals(all, again.encoded(Config.REQUIRE_PASS));
        assertArrayEquals(all, again.encoded(Config.MASTER_USER));
        assertArrayEquals(text, again.encoded(Config.ZONE));
        assertArrayEquals(text, again.encoded(Config.find("rdma-bind")));
        assertFalse(again.isGiven(Config.MAX_CLIENTS));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster-secret", "cluster-name", "tls-key-file-pass", "dir", "aclfile", "include"})
    void aTextThatIsNoUtf8IsRefused(String name) {
        assertEquals(
                "--" + name + ": argument must be text in UTF-8",
                assertThrows(ConfigException.class, () -> password(Map.of(), "--" + name, "p\u00e4ss"))
                        .getMessage());
    }

    @Test
    void theMarksOfEditorsNeverChangeAPassword() throws Exception {
        Path file = Files.writeString(folder.resolve("rondo.conf"), "\ufeffrequirepass s3cret\n");
        assertEquals("s3cret", password(Map.of(), file.toString()));
        assertRefused("begins with a byte order mark; save it without one", "--requirepass-file", file.toString());
        Files.writeString(file, "requirepass s3cret\n", UTF_16BE);
        assertRefused("save it as UTF-8", file.toString());
        assertRefused("save it as UTF-8", "--requirepass-file", file.toString());
    }

    private static void assertRefused(String end, String... words) {
        String message = assertThrows(ConfigException.class, () -> password(Map.of(), words))
                .getMessage();
        assertTrue(message.endsWith(end), message);
    }
}
