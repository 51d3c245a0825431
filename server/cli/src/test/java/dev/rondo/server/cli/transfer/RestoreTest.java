package dev.rondo.server.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.RondoServer;
import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.StoredBackup;
import dev.rondo.server.config.StartException;
import dev.rondo.server.resp.Ascii;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisAccessControlException;

/** The users and settings of a backup, from {@code rondo backup} to {@code rondo restore}. */
@Timeout(180)
@Tag("slow")
class RestoreTest {
    private static final String ALL = "--with-users --with-settings";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    enum Form {
        SINGLE(1, "cluster-enabled no"),
        REPLICATED(3, "cluster-enabled no", "commit-mode async"),
        SHARDED(2, "commit-mode replica"),
        RAFT(1, "commit-mode raft");

        private final int size;
        private final String directives;

        Form(int size, String... directives) {
            this.size = size;
            this.directives = String.join("\n", directives);
        }

        LocalCluster start(String... more) throws StartException {
            return LocalCluster.start(
                    size, Stream.concat(directives.lines(), Stream.of(more)).toArray(String[]::new));
        }
    }

    private record Result(int exitCode, String output) {
        Result says(String... sentences) {
            Stream.of(sentences).forEach(sentence -> assertTrue(output.contains(sentence), output));
            return this;
        }

        Result succeeds() {
            assertEquals(0, exitCode, output);
            return this;
        }

        void changesNothing(String reason) {
            assertEquals(1, exitCode, output);
            says(reason, "Nothing was restored.");
        }
    }

    private static Result run(boolean isRestore, String line) throws InterruptedException {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, UTF_8);
        String[] words = line.strip().split(" ", -1);
        int exitCode = isRestore
                ? Restore.run(new CommandLine(Restore.spec()).parseArgs(words), out, out)
                : BackupCommand.run(new CommandLine(BackupCommand.spec()).parseArgs(words), out, out);
        return new Result(exitCode, said.toString(UTF_8));
    }

    private Result backUp(LocalCluster source, String options) throws InterruptedException {
        return run(false, folder + " --name b --from " + source.address() + " " + options)
                .succeeds();
    }

    private Result restore(LocalCluster target, String options) throws InterruptedException {
        return run(true, folder.resolve("b") + " --to " + target.address() + " " + options);
    }

    private static Jedis client(RondoServer node) {
        return new Jedis("127.0.0.1", node.port(), 30_000);
    }

    /** Connects to the node that has the key "key". */
    private static Jedis client(LocalCluster cluster) {
        return client(cluster.primaryOf("key"));
    }

    private static Jedis client(LocalCluster cluster, String password) {
        Jedis client = client(cluster);
        client.auth(password);
        return client;
    }

    private static String setting(Jedis client, String name) {
        return String.valueOf(client.configGet(name).get(name));
    }

    @ParameterizedTest
    @CsvSource({"SINGLE,SHARDED", "SHARDED,REPLICATED", "REPLICATED,RAFT", "RAFT,SINGLE"})
    void usersAndSettingsComeBackInAnotherForm(Form from, Form to) throws Exception {
        List<String> users;
        try (LocalCluster source = from.start("requirepass old");
                Jedis client = client(source, "old")) {
            client.set("key", "value");
            client.aclSetUser("alice", "on", ">secret", "%R~k*", "&news", "+get", "(~other:* +set)");
            client.configSet(Map.of("maxmemory-policy", "allkeys-lru", "timeout", "300"));
            users = client.aclList();
            backUp(source, "--password old").says("The backup is complete", "with users, with settings");
        }
        try (LocalCluster target = to.start("requirepass new", "notify-keyspace-events KEA")) {
            Result result = restore(target, ALL + " --password new").succeeds();
            result.says("2 users were restored", "maxmemory-policy will be \"allkeys-lru\"", "commit-mode stays");
            assertEquals(to == Form.SINGLE, result.output.contains("CONFIG REWRITE"), result.output);

            for (RondoServer node : target.nodes()) {
                try (Jedis client = client(node)) {
                    assertThrows(JedisAccessControlException.class, () -> client.auth("new"));
                    client.auth("old");
                    assertEquals(users, client.aclList());
                    assertEquals(
                            Map.of("maxmemory-policy", "allkeys-lru", "timeout", "300", "notify-keyspace-events", ""),
                            client.configGet("maxmemory-policy", "timeout", "notify-keyspace-events"));
                }
            }
            try (Jedis alice = client(target)) {
                alice.auth("alice", "secret");
                assertEquals("value", alice.get("key"));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"SINGLE", "REPLICATED", "SHARDED"})
    void aScheduledBackupHasUsersAndSettingsButNotItsSchedule(Form form) throws Exception {
        Path backup;
        try (LocalCluster source = form.start(
                        "requirepass old",
                        "user alice on >secret",
                        "hz 20",
                        "backup-target " + folder,
                        "backup-interval 1",
                        "backup-keep 1000");
                BackupStore store = BackupStore.open("", folder);
                Jedis client = client(source, "old")) {
            assertEquals(folder.toString(), setting(client, "backup-target"));
            List<StoredBackup> all =
                    await().atMost(PATIENCE).until(() -> StoredBackup.list(store, any -> {}), any -> !any.isEmpty());
            backup = Path.of(all.get(0).location());
            run(false, "verify " + backup).succeeds().says("with users, with settings");
        }
        try (LocalCluster target = Form.SINGLE.start()) {
            run(true, backup + " --to " + target.address() + " " + ALL).succeeds();
            try (Jedis client = client(target, "old")) {
                assertEquals(List.of("alice", "default"), client.aclUsers());
                assertEquals(Map.of("hz", "20", "backup-target", ""), client.configGet("hz", "backup-target"));
            }
        }
    }

    @Test
    void usersAndSettingsApplyOnlyWhenAskedFor() throws Exception {
        try (LocalCluster source = Form.SINGLE.start("user alice on >secret", "hz 20");
                LocalCluster target = Form.SINGLE.start();
                Jedis client = client(target)) {
            backUp(source, "");
            restore(target, "").succeeds().says("--with-users restores them", "--with-settings restores them");
            assertEquals(List.of("default"), client.aclUsers());
            assertEquals("10", setting(client, "hz"));

            restore(target, "--with-settings").succeeds();
            assertEquals(List.of("default"), client.aclUsers());
            assertEquals("20", setting(client, "hz"));

            client.configSet("hz", "30");
            restore(target, "--with-users").succeeds();
            assertEquals(List.of("alice", "default"), client.aclUsers());
            assertEquals("30", setting(client, "hz"));
        }
    }

    @ParameterizedTest
    @CsvSource({"SINGLE,+config|get,users,settings", "REPLICATED,+acl|list,settings,users"})
    void aBackupSaysWhatItsUserMayNotRead(Form form, String permission, String lacking, String present)
            throws Exception {
        try (LocalCluster source = form.start("user saver on >secret %R~* +rondo|snapshot " + permission);
                Jedis writer = client(source);
                LocalCluster target = Form.SINGLE.start();
                Jedis client = client(target)) {
            writer.set("key", "value");
            Result result = backUp(source, "--user saver --password secret").says("It has no " + lacking);
            assertFalse(result.output.contains("complete"), result.output);
            run(false, "list " + folder).says("without " + lacking, "with " + present);

            restore(target, ALL).changesNothing("has no " + lacking);
            assertEquals(0, client.dbSize());
            restore(target, "--with-" + present).succeeds();
            assertEquals("value", client.get("key"));
        }
    }

    @Test
    void theRestoringUserMayLoseItsOwnPasswordAndPermissions() throws Exception {
        try (LocalCluster source =
                        Form.SINGLE.start("requirepass old", "user admin on >weak +ping", "user zoe on >secret");
                LocalCluster target = Form.REPLICATED.start("user admin on >strong ~* +@all", "user local on >x")) {
            backUp(source, "--password old");
            String replica = "127.0.0.1:" + target.replicas().get(0).port();

            run(true, folder + " --to " + replica + " --user admin --password strong " + ALL)
                    .succeeds()
                    .says("\"admin\" now has the passwords", "\"local\" is not in the backup, and stays");

            try (Jedis client = client(target, "old")) {
                assertEquals(List.of("admin", "default", "local", "zoe"), client.aclUsers());
                client.auth("admin", "weak");
                assertThrows(JedisAccessControlException.class, client::aclUsers);
            }
        }
    }

    @Test
    void aRestoreNeverOpensAServerThatNeedsAPassword() throws Exception {
        try (LocalCluster source = Form.SINGLE.start("user alice on >secret");
                LocalCluster target = Form.SINGLE.start("requirepass new");
                Jedis client = client(target)) {
            backUp(source, "");
            restore(target, ALL + " --password new").succeeds().says("\"default\" stays as it is");

            assertThrows(JedisAccessControlException.class, () -> client.auth("default", "any"));
            client.auth("new");
            assertEquals(List.of("alice", "default"), client.aclUsers());
        }
    }

    @ParameterizedTest
    @CsvSource({"-@all +ping", "~* &* +@all -flushall", "~public:* &* +@all"})
    void aRestoreGivesClientsWithoutALoginNoMorePermissions(String permissions) throws Exception {
        try (LocalCluster source = Form.SINGLE.start();
                LocalCluster target =
                        Form.SINGLE.start("user default on nopass " + permissions, "user admin on >strong ~* +@all");
                Jedis admin = client(target)) {
            admin.auth("admin", "strong");
            List<String> users = admin.aclList();
            backUp(source, "");

            Result result = restore(target, "--with-users --user admin --password strong")
                    .succeeds();

            assertEquals(users, admin.aclList());
            result.says("\"default\" stays as it is");
        }
    }

    @Test
    void anUnrestrictedDefaultGetsTheRestrictionsOfTheBackup() throws Exception {
        try (LocalCluster source = Form.SINGLE.start("user default on nopass ~* &* +@all -flushall");
                LocalCluster target = Form.SINGLE.start();
                Jedis client = client(target)) {
            backUp(source, "");
            restore(target, "--with-users").succeeds();
            assertThrows(JedisAccessControlException.class, client::flushAll);
        }
    }

    @Test
    void aFailedRestoreNamesTheUsersWhosePasswordsMayHaveChanged() throws Exception {
        try (LocalCluster source = Form.SINGLE.start("requirepass old", "user alice on >secret");
                LocalCluster target = Form.REPLICATED.start("requirepass new")) {
            backUp(source, "--password old");
            target.replicas().get(0).close();

            Result result = restore(target, "--with-users --password new");

            assertEquals(1, result.exitCode, result.output);
            result.says("UNCONFIRMED", "of the backup may already apply to \"alice\", \"default\".");
            client(target, "old").close();
        }
    }

    @Test
    void namesAndRulesKeepTheirBytes() throws Exception {
        try (LocalCluster source = Form.SINGLE.start();
                Jedis writer = client(source);
                LocalCluster target = Form.SINGLE.start("acl-pubsub-default allchannels");
                Jedis client = client(target)) {
            writer.sendCommand(
                    Protocol.Command.ACL,
                    Stream.of("SETUSER", "\u00ff\u0085'", "%RW~*", "~\u00fe\"", "(\"~a)\" +get)")
                            .map(Ascii::bytes)
                            .toArray(byte[][]::new));
            backUp(source, "");
            restore(target, "--with-users").succeeds();
            assertArrayEquals(
                    writer.aclListBinary().toArray(), client.aclListBinary().toArray());
        }
    }

    @Test
    void whatCannotBeAppliedIsFoundBeforeAnythingChanges() throws Exception {
        try (LocalCluster source = Form.RAFT.start("hz 20", "user alice on >secret", "user zoe -rondo|link");
                Jedis writer = client(source);
                LocalCluster target = Form.SINGLE.start("user limited on >secret ~* +@all -acl|setuser -config|set");
                Jedis client = client(target)) {
            writer.set("key", "value");
            backUp(source, "");
            List<String> users = client.aclList();

            restore(target, ALL).changesNothing("the user \"zoe\": ERR Error in ACL SETUSER modifier '-rondo|link'");
            restore(target, "--with-users --user limited --password secret").changesNothing("'acl|setuser'");
            restore(target, "--with-settings --user limited --password secret").changesNothing("'config|set'");
            Files.writeString(folder.resolve("b/users.acl"), "user eve on nopass\n", StandardOpenOption.APPEND);
            restore(target, ALL).changesNothing("users.acl is damaged");
            assertEquals(1, run(false, "verify " + folder).says("users.acl is damaged").exitCode);

            assertEquals(users, client.aclList());
            assertEquals("10", setting(client, "hz"));
            assertEquals(0, client.dbSize());
            restore(target, "").succeeds();
            assertEquals("value", client.get("key"));
        }
    }

    @Test
    void aUserThatIsRefusedAfterTheKeysFailsTheRestoreAndLeavesTheLogin() throws Exception {
        try (LocalCluster source = Form.SINGLE.start("requirepass old");
                Jedis writer = client(source, "old");
                LocalCluster target = Form.RAFT.start("requirepass new")) {
            for (int i = 0; i < 5; i++) { // together, they are too large for a cluster
                writer.aclSetUser("large" + i, "~" + "k".repeat(1_000_000));
            }
            backUp(source, "--password old");

            Result result = restore(target, ALL + " --password new").says("users or settings may be missing");

            assertEquals(1, result.exitCode);
            assertFalse(result.output.contains("were restored"), result.output);
            client(target, "new").close();
        }
    }

    @Test
    void aRestoreThatFailsHasListedTheOldSettings() throws Exception {
        try (LocalCluster source = Form.SINGLE.start("hz 20");
                Jedis writer = client(source);
                LocalCluster target = Form.SINGLE.start("maxmemory 1")) {
            writer.set("key", "value");
            backUp(source, "");

            Result result = restore(target, "--with-settings --force");

            assertEquals(1, result.exitCode, result.output);
            result.says("The restore is incomplete", "hz will be \"20\"; it was \"10\"");
        }
    }

    @ParameterizedTest
    @CsvSource({"1mb,512mb,1048576", "512mb,1mb,536870912"})
    void theKeysAreWrittenWithTheHigherLimitAndTheSavedEncodings(String saved, String present, String result)
            throws Exception {
        byte[] value = new byte[2 << 20];
        new Random(1).nextBytes(value);
        try (LocalCluster source = Form.SINGLE.start("hash-max-listpack-value 1000");
                Jedis writer = client(source);
                LocalCluster target = Form.SINGLE.start("proto-max-bulk-len " + present);
                Jedis client = client(target)) {
            writer.set(Ascii.bytes("large"), value);
            writer.hset("hash", "field", "v".repeat(500));
            writer.configSet("proto-max-bulk-len", saved);
            backUp(source, "");

            restore(target, "--with-settings").succeeds();

            assertArrayEquals(value, client.get(Ascii.bytes("large")));
            assertEquals("listpack", client.objectEncoding("hash"));
            assertEquals(result, setting(client, "proto-max-bulk-len"));
        }
    }

    @Test
    void theTargetKeepsSettingsThatWouldHarmIt() throws Exception {
        try (LocalCluster source = Form.RAFT.start(
                "cross-slot-transactions yes", "replicas 4", "min-replicas-to-write 2", "import-mode yes")) {
            backUp(source, "");
        }
        for (Form form : List.of(Form.SHARDED, Form.RAFT)) {
            try (LocalCluster target = form.start();
                    Jedis client = client(target)) {
                restore(target, ALL).succeeds().says("replicas stays \"1\", not \"4\"", "import-mode stays \"no\"");

                assertEquals("OK", client.set("key", "value"));
                assertEquals(
                        Map.of("replicas", "1", "min-replicas-to-write", "0", "import-mode", "no"),
                        client.configGet("replicas", "min-replicas-to-write", "import-mode"));
                assertEquals(form == Form.RAFT ? "yes" : "no", setting(client, "cross-slot-transactions"));
            }
        }
    }

    @Test
    void theBackupOfASingleServerLeavesTransactionsOverSeveralSlotsOn() throws Exception {
        try (LocalCluster source = Form.SINGLE.start();
                LocalCluster target = Form.RAFT.start("cross-slot-transactions yes");
                Jedis client = client(target)) {
            backUp(source, "");
            restore(target, ALL).succeeds();
            assertEquals("yes", setting(client, "cross-slot-transactions"));
        }
    }
}
