package dev.rondo.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.WireClient.Err;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users of the configuration, in its own lines or in a file, from the start to the rewriting. */
class ConfiguredUsersTest {
    private static final String EVERYBODY = "user default on nopass sanitize-payload ~* &* +@all";

    @TempDir
    private Path folder;

    private Path configuration(String... lines) throws IOException {
        return Files.write(folder.resolve("rondo.conf"), List.of(lines));
    }

    private Path users(String... lines) throws IOException {
        return Files.write(folder.resolve("users.acl"), List.of(lines));
    }

    @Test
    void linesDefineUsersAndRewritingKeepsThem() throws IOException {
        Path file =
                configuration("user alice on \">a\\\"b\" ~x* (+get ~y)", "user default on >secret +@all ~*", "hz 20");
        List<String> lines;
        try (PlainEngine engine = PlainEngine.withFile(file)) {
            WireClient client = engine.connect();
            assertEquals("OK", client.call("AUTH", "secret"));
            assertEquals("OK", client.call("ACL", "SETUSER", "bob", "+@read", "~\u00ff'"));
            assertEquals("OK", client.call("CONFIG", "REWRITE"));
            lines = Files.readAllLines(file);
            assertEquals("hz 20", lines.get(2));
            assertTrue(lines.get(1).startsWith("user bob off sanitize-payload \"~\\xff'\" resetchannels -@all"));
            assertTrue(lines.get(0).startsWith("user alice on sanitize-payload #"));
        }
        try (PlainEngine engine = PlainEngine.withFile(file)) {
            WireClient client = engine.connect();
            assertEquals("OK", client.call("AUTH", "secret"));
            List<?> described = (List<?>) client.call("ACL", "LIST");
            assertEquals("user bob off sanitize-payload ~\u00ff' resetchannels -@all +@read", described.get(1));
            assertTrue(described.get(0).toString().endsWith("-@all (~y resetchannels -@all +get)"));
        }
    }

    /** The client takes a char for a byte, so these are the bytes of a password in UTF-8, and in Latin-1. */
    @ParameterizedTest
    @ValueSource(strings = {"p\u00c3\u00a4ss\u00e2\u0082\u00ac", "p\u00e4ss"})
    void aPasswordOfAnyAlphabetOutlastsRewriting(String password) throws IOException {
        Path file = configuration("hz 20");
        try (PlainEngine engine = PlainEngine.withFile(file)) {
            WireClient client = engine.connect();
            assertEquals("OK", client.call("CONFIG", "SET", "requirepass", password));
            assertEquals(List.of("requirepass", password), client.call("CONFIG", "GET", "requirepass"));
            assertEquals("OK", engine.connect().call("AUTH", password));
            assertEquals("OK", client.call("CONFIG", "REWRITE"));
            assertEquals(
                    new Err("ERR CONFIG SET failed (possibly related to argument 'zone') - argument must be text"
                            + " in UTF-8"),
                    client.call("CONFIG", "SET", "zone", "\u00ff"));
        }
        try (PlainEngine engine = PlainEngine.withFile(file)) {
            WireClient client = engine.connect();
            assertEquals("OK", client.call("AUTH", password));
            assertEquals(List.of("requirepass", password), client.call("CONFIG", "GET", "requirepass"));
        }
    }

    @Test
    void fileOfUsersIsLoadedAtTheStartAndOnDemand() throws IOException {
        Path file = users("user alice on nopass +@all ~*");
        try (PlainEngine engine = new PlainEngine("aclfile", file.toString())) {
            WireClient client = engine.connect();
            WireClient alice = engine.connect();
            assertEquals("OK", alice.call("AUTH", "alice", "x"));
            assertEquals(EVERYBODY, ((List<?>) client.call("ACL", "LIST")).get(1));

            users("user alice on nopass", "user bob junk", EVERYBODY);
            assertTrue(((Err) client.call("ACL", "LOAD")).text().startsWith("ERR " + file + ":2: Syntax error. "));
            assertEquals(List.of("alice", "default"), client.call("ACL", "USERS"));

            users("user carol on nopass");
            assertEquals("OK", client.call("ACL", "LOAD"));
            assertEquals(List.of("carol", "default"), client.call("ACL", "USERS"));
            assertTrue(alice.isClosedByServer());

            client.call("ACL", "SETUSER", "carol", "+get");
            assertEquals("OK", client.call("ACL", "SAVE"));
            assertEquals(
                    List.of("user carol on nopass sanitize-payload resetchannels -@all +get", EVERYBODY),
                    Files.readAllLines(file));
        }
    }

    @Test
    void aPasswordThatWouldNotCountKeepsTheNodeFromStarting() throws IOException {
        String sentence =
                "requirepass would have no effect, since %s lets the user 'default' in without a password. Give"
                        + " that user a password there (user default on >PASSWORD ~* &* +@all), or leave requirepass"
                        + " out";
        String ofFile = String.format(sentence, "the file that aclfile names");
        users("user alice on >secret +@all ~*");
        assertRefused(ofFile, configuration("aclfile users.acl", "requirepass secret"));
        users(EVERYBODY);
        assertRefused(ofFile, configuration("aclfile users.acl", "requirepass secret"));
        assertRefused(
                String.format(sentence, "its line in the configuration"),
                configuration(EVERYBODY, "requirepass secret"));
    }

    @Test
    void rulesForDefaultCountMoreThanRequirePass() throws IOException {
        Path file = users("user default on >one ~* &* +@all");
        try (PlainEngine engine = new PlainEngine("aclfile", file.toString(), "requirepass", "two")) {
            assertTrue(engine.connect().call("PING") instanceof Err);
            assertTrue(engine.connect().call("AUTH", "two") instanceof Err);
            assertEquals("OK", engine.connect().call("AUTH", "one"));
        }
    }

    @Test
    void aPasswordThatWasTakenAwayIsNotWrittenBack() throws IOException {
        Path file = configuration("requirepass secret");
        try (PlainEngine engine = PlainEngine.withFile(file)) {
            WireClient client = engine.connect();
            assertEquals("OK", client.call("AUTH", "secret"));
            assertEquals("OK", client.call("ACL", "SETUSER", "default", "nopass"));
            assertEquals("OK", client.call("CONFIG", "REWRITE"));
        }
        try (PlainEngine engine = PlainEngine.withFile(file)) {
            assertEquals("PONG", engine.connect().call("PING"));
        }
    }

    @Test
    void aSecretOfAFileLeavesNotEvenItsHashBehind() throws IOException {
        Path secret = Files.writeString(folder.resolve("password"), "secret\n");
        Path file = configuration("requirepass-file " + secret);
        try (PlainEngine engine = PlainEngine.withFile(file)) {
            WireClient client = engine.connect();
            assertEquals("OK", client.call("AUTH", "secret"));
            assertEquals("OK", client.call("CONFIG", "REWRITE"));
            assertFalse(Files.readString(file).contains("user default"));
            assertFalse(Files.readString(file).contains("requirepass secret"));
        }
        Files.writeString(secret, "changed");
        try (PlainEngine engine = PlainEngine.withFile(file)) {
            assertEquals("OK", engine.connect().call("AUTH", "changed"));
        }
    }

    @Test
    void whoReloadsUsersIsAnsweredBeforeItIsDisconnected() throws IOException {
        Path file = users("user alice on nopass +@all ~*");
        try (PlainEngine engine = new PlainEngine("aclfile", file.toString())) {
            WireClient alice = engine.connect();
            assertEquals("OK", alice.call("AUTH", "alice", "x"));
            assertEquals("OK", alice.call("ACL", "LOAD"));
            assertTrue(alice.isClosedByServer());
        }
    }

    @Test
    void withoutAFileThereIsNothingToLoadOrSave() {
        try (PlainEngine engine = new PlainEngine()) {
            String error = ((Err) engine.connect().call("ACL", "LOAD")).text();
            assertTrue(error.startsWith("ERR This Redis instance is not configured to use an ACL file."));
            assertEquals(new Err(error), engine.connect().call("ACL", "SAVE"));
        }
    }

    @Test
    void nodeWithWrongUsersDoesNotStart() throws IOException {
        assertRefused(
                "user alice: Error in ACL SETUSER modifier '+nosuch': Unknown command or category name in ACL",
                configuration("user alice +nosuch"));
        assertRefused(
                "users can be defined in the configuration or in the file that aclfile names, not in both",
                configuration("user alice on", "aclfile users.acl"));
        assertRefused(
                "aclfile: Error loading ACLs, opening file 'none.acl': No such file or directory",
                configuration("aclfile none.acl"));
    }

    @Test
    void aWrongRuleThatMayBeAPasswordIsNotShown() throws IOException {
        assertRefused("user alice: Syntax error", configuration("user alice on s3cret"));
        assertRefused(
                "user alice: The password you are trying to remove from the user does not exist",
                configuration("user alice on <s3cret"));
        assertRefused(
                "user alice: Unknown command or category name in ACL", configuration("user alice (+nosuch >s3cret)"));
        assertRefused("user alice: Unmatched parenthesis in acl selector", configuration("user alice (>s3cret"));
        assertRefused("user: a name can't contain blanks", configuration("user \"alice >s3cret\""));
        Files.writeString(folder.resolve("users.acl"), "user alice\t>s3cret\nuser bob (+nosuch >s3cret)\n");
        assertRefused(
                "aclfile: 'users.acl:1: username 'alice...' contains invalid characters. users.acl:2: Unknown command"
                        + " or category name in ACL. WARNING: ACL errors detected, no change to the previously active"
                        + " ACL rules was performed",
                configuration("aclfile users.acl"));
    }

    private void assertRefused(String sentence, Path file) {
        Throwable refused = assertThrows(
                        IllegalStateException.class,
                        () -> PlainEngine.withFile(file).close())
                .getCause();
        assertInstanceOf(StartException.class, refused);
        assertEquals(sentence, refused.getMessage());
    }

    @Test
    void linesThatCanMeanTwoThingsAreRefusedWhenTheyAreRead() throws IOException {
        assertEquals(
                folder.resolve("rondo.conf")
                        + ", line 2: user: Duplicate user found. A user can only be defined"
                        + " once in config files",
                failure(configuration("user alice on", "user alice off")));
    }

    private static String failure(Path file) {
        return assertThrows(ConfigException.class, () -> new Config().read(file))
                .getMessage();
    }
}
