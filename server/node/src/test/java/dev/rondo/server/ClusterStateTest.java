package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.bootstrap.process.FreePorts;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Users, settings, functions and scripts on nodes that join, restart and are cut off. */
@Timeout(180)
@Tag("slow")
class ClusterStateTest {
    private static final String LIBRARY = "#!lua name=l\nredis.register_function('f', function() return 7 end)";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    Path folder;

    private final List<Integer> ports = List.copyOf(FreePorts.take(2));
    private final Map<Integer, RondoServer> running = new ConcurrentHashMap<>();
    private final List<WireClient> clients = new ArrayList<>();

    @AfterEach
    void stopAll() {
        clients.forEach(WireClient::close);
        running.keySet().forEach(this::kill);
    }

    private void kill(int node) {
        running.remove(node).crash(0);
    }

    private void configure(String... lines) throws IOException {
        Files.write(folder.resolve("rondo.conf"), List.of(lines));
    }

    /** Starts or restarts a node. All nodes have the same configuration file. */
    private void start(int node) {
        if (running.containsKey(node)) {
            kill(node);
        }
        RondoServerBuilder builder = RondoServer.builder()
                .file(folder.resolve("rondo.conf"))
                .set("io-threads", "1")
                .set("enable-admin-command", "yes")
                .set("dir", folder.resolve("node" + node).toString())
                .set("port", ports.get(node).toString());
        if (node > 0) {
            builder.set("join", "127.0.0.1:" + (ports.get(0) + FreePorts.BUS_OFFSET));
        }
        running.put(node, assertDoesNotThrow(builder::start));
    }

    private WireClient connect(int node) {
        WireClient client = WireClient.to(ports.get(node));
        clients.add(client);
        return client;
    }

    private WireClient logIn(int node, String login) {
        WireClient client = connect(node);
        expect("OK", client, "AUTH " + login);
        return client;
    }

    private static String ask(WireClient client, String command) {
        Object reply = client.call(command.split(" "));
        return reply instanceof WireClient.Err error ? error.text() : String.valueOf(reply);
    }

    private static void expect(String start, WireClient client, String command) {
        String reply = ask(client, command);
        assertTrue(reply.startsWith(start), command + ": " + reply);
    }

    private void awaitMembers(int count) {
        await().atMost(PATIENCE).until(() -> running.values().stream()
                .allMatch(node -> node.table().members().size() == count));
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "replica", "raft"})
    void changesReachNodesThatJoinOrReturnAndSurviveARestartOfAll(String mode) throws Exception {
        configure("commit-mode " + mode, "timeout 500", "user bob on >old +@all");
        start(0);
        WireClient admin = connect(0);
        expect("OK", admin, "ACL SETUSER alice on >word +ping");
        expect("OK", admin, "CONFIG SET requirepass secret timeout 700 lost-slots reset maxclients 77");
        assertEquals("l", admin.call("FUNCTION", "LOAD", LIBRARY));
        Object sha1 = admin.call("SCRIPT", "LOAD", "return 8");
        Consumer<Integer> hasAll = node -> {
            expect("NOAUTH", connect(node), "PING");
            expect("NOPERM", logIn(node, "alice word"), "TIME");
            WireClient client = logIn(node, "secret");
            expect("[lost-slots, reset, timeout, 700]", client, "CONFIG GET timeout lost-slots");
            assertNotEquals("[maxclients, 77]", ask(client, "CONFIG GET maxclients"));
            expect("7", client, "FCALL f 0");
            expect("8", client, "EVALSHA " + sha1 + " 0");
        };
        start(1);
        hasAll.accept(1);

        kill(1);
        expect("UNCONFIRMED", admin, "ACL DELUSER bob");
        expect("UNCONFIRMED", admin, "ACL DELUSER bob");
        expect("OK", admin, "ACL SETUSER carol on >new");
        start(1);
        expect("WRONGPASS", connect(1), "AUTH bob old");
        logIn(1, "carol new");

        stopAll();
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> start(1));
        start(0);
        other.join();
        for (int node : running.keySet()) {
            hasAll.accept(node);
            expect("WRONGPASS", connect(node), "AUTH bob old");
            assertFalse(Ascii.string(Files.readAllBytes(folder.resolve("node" + node + "/cluster-state")))
                    .contains("secret"));
        }
    }

    @Test
    void aHealedPartitionUndoesNoRevocation() throws Exception {
        configure("user deleted on >p", "user disabled on >p", "user rotated on >p", "user restricted on >p +time");
        start(0);
        start(1);
        WireClient here = connect(0);
        WireClient there = connect(1);
        expect("OK", here, "RONDO BREAK-LINK 127.0.0.1:" + ports.get(1));
        awaitMembers(1);
        for (String revocation : List.of(
                "DELUSER deleted", "SETUSER disabled off", "SETUSER rotated <p >q", "SETUSER restricted -time")) {
            expect(
                    "UNCONFIRMED The change was applied, but 127.0.0.1:" + ports.get(1) + " is away.",
                    here,
                    "ACL " + revocation);
        }
        expect("UNCONFIRMED", here, "CONFIG SET requirepass secret");
        for (String user : List.of("deleted", "disabled", "rotated", "restricted")) {
            expect("OK", there, "ACL SETUSER " + user + " +get");
        }
        expect("UNCONFIRMED", there, "ACL SETUSER default -keys");
        expect("OK", there, "CONFIG SET hz 20");
        expect("OK", there, "ACL SETUSER unknown on >p");
        expect("UNCONFIRMED", here, "ACL DELUSER unknown");
        List<WireClient> intruders =
                List.of(there, logIn(1, "deleted p"), logIn(1, "disabled p"), logIn(1, "rotated p"));

        ask(here, "RONDO HEAL-ALL");
        awaitMembers(2);
        intruders.forEach(client -> assertTrue(client.isClosedByServer()));
        expect("0", here, "ACL DELUSER deleted");
        for (int node : running.keySet()) {
            for (String user : List.of("deleted", "disabled", "rotated", "default")) {
                expect("WRONGPASS", connect(node), "AUTH " + user + " p");
            }
            expect("NOPERM", logIn(node, "restricted p"), "TIME");
            expect("[hz, 20]", logIn(node, "secret"), "CONFIG GET hz");
        }
    }

    @Test
    void anEditOfTheFilesChangesTheClusterOnce() throws Exception {
        Path password = Files.writeString(folder.resolve("password"), "one");
        configure("requirepass-file " + password, "lost-slots reset", "hz 20", "timeout 500", "user old on >p");
        start(0);
        start(1);
        expect("OK", logIn(0, "one"), "ACL SETUSER default -time");
        Files.writeString(password, "two");
        configure("requirepass-file " + password, "lost-slots reset", "hz 30", "replicas 2", "user new on >p");
        start(1);
        expect("OK", logIn(1, "two"), "ACL SETUSER new"); // waits for the other node
        WireClient admin = logIn(0, "two");
        expect("NOPERM", admin, "TIME");
        expect("[default, new]", admin, "ACL USERS");
        expect("[hz, 30, replicas, 2, timeout, 0]", admin, "CONFIG GET hz replicas timeout");
        await().atMost(PATIENCE).until(() -> running.get(0).table().settings().number("replicas", 0) == 2);

        ask(admin, "ACL DELUSER new");
        expect("OK", admin, "CONFIG SET hz 40");
        start(0);
        admin = logIn(0, "two");
        expect("[default]", admin, "ACL USERS");
        expect("[hz, 40]", admin, "CONFIG GET hz");

        Files.writeString(password, "three");
        ask(admin, "ACL LOAD");
        expect("WRONGPASS", connect(1), "AUTH two");
        logIn(1, "three");
    }

    @Test
    void aNodeThatStartsWithAnEarlierEditUndoesNoLaterOne() throws Exception {
        String first = "user alice on >one";
        String second = "user alice on >two\nuser bob on >p";
        Path users = Files.writeString(folder.resolve("users.acl"), first);
        configure("aclfile " + users, "lost-slots reset");
        start(0);
        start(1);
        for (String content : List.of(second, "user alice on >three")) {
            Files.writeString(users, content);
            expect("OK", connect(0), "ACL LOAD");
        }
        Files.writeString(users, second);
        start(1);
        expect("[alice, default]", connect(1), "ACL USERS");
        logIn(1, "alice three");

        start(0); // this node has seen the later edit, so the same file is a way back
        logIn(0, "alice two");
        logIn(0, "bob p");
    }

    @ParameterizedTest
    @CsvSource({"ACL SAVE, aclfile ../users.acl", "CONFIG REWRITE, hz 20"})
    void aSavedFileBringsNoDeletedUserBack(String save, String line) throws Exception {
        Files.writeString(folder.resolve("users.acl"), "");
        configure(line);
        start(0);
        WireClient admin = connect(0);
        for (String command : List.of("ACL SETUSER alice on >p", "CONFIG SET hz 30", save, "CONFIG SET hz 40")) {
            expect("OK", admin, command);
        }
        expect("1", admin, "ACL DELUSER alice");
        start(0);
        expect("[default]", connect(0), "ACL USERS");
        expect("[hz, 40]", connect(0), "CONFIG GET hz");
    }

    @Test
    void anOperatorWhoIsLockedOutAddsAUserAndAMissingPasswordOpensNothing() throws Exception {
        configure("requirepass forgotten");
        start(0);
        configure("user rescue on >p ~* &* +@all");
        start(0);
        expect("NOAUTH", connect(0), "PING");
        WireClient rescue = logIn(0, "rescue p");
        expect("OK", rescue, "CONFIG SET requirepass new");
        expect("1", rescue, "ACL DELUSER rescue");
        assertTrue(rescue.isClosedByServer());
        logIn(0, "new");
    }

    @Test
    void eachReplyWaitsForTheOtherNode() throws Exception {
        Path users = Files.writeString(folder.resolve("users.acl"), "user alice on >p");
        configure("aclfile " + users);
        start(0);
        start(1);
        WireClient here = connect(0);
        WireClient there = connect(1);
        WireClient alice = logIn(1, "alice p");
        Files.writeString(users, "user bob on >p");
        expect("OK", here, "ACL LOAD");
        expect("[bob, default]", there, "ACL USERS");
        assertTrue(alice.isClosedByServer());
        WireClient thief = logIn(1, "bob p");
        expect("OK", here, "ACL SETUSER bob <p >q");
        expect("NOPERM", thief, "TIME");
        Files.writeString(users, "user bob on >r");
        expect("OK", here, "ACL LOAD");
        assertTrue(thief.isClosedByServer());

        here.sendTogether("MULTI", "ACL DELUSER bob", "CONFIG SET hz 20", "EXEC", "PING");
        assertEquals(
                List.of("OK", "QUEUED", "QUEUED", List.of(1L, "OK"), "PONG"),
                Stream.generate(here::read).limit(5).toList());
        expect("[default]", there, "ACL USERS");

        Object sha1 = here.call("SCRIPT", "LOAD", "return 1");
        expect("OK", here, "SCRIPT FLUSH");
        expect("[0]", there, "SCRIPT EXISTS " + sha1);
        expect("ERR The loaded scripts of a cluster can take up to 4 MB", here, "SCRIPT LOAD " + "-".repeat(4 << 20));
        expect("ERR The users of a cluster", here, "ACL SETUSER " + "x".repeat(4 << 20));
        String name = "x".repeat(1025);
        expect("ERR The users of a cluster can have names", here, "ACL SETUSER " + name);
        assertTrue(String.valueOf(here.call("FUNCTION", "LOAD", LIBRARY.replace("=l", "=" + name)))
                .contains("can have names"));
        expect("[default]", here, "ACL USERS");

        Object displaced = here.call("SCRIPT", "LOAD", "return 2");
        for (int i = 0; i < 66; i++) { // more than 4 MB
            assertInstanceOf(String.class, here.call("SCRIPT", "LOAD", "-".repeat(64_000) + i));
        }
        expect("2", here, "EVALSHA " + displaced + " 0");
    }

    @Test
    void aNewNodeWithAPasswordDoesNotServeWithoutOne() throws Exception {
        configure();
        start(0);
        configure("requirepass secret", "maxmemory-policy allkeys-lru");
        start(1);
        expect("NOAUTH", connect(1), "PING");
        expect("[maxmemory-policy, noeviction]", logIn(1, "secret"), "CONFIG GET maxmemory-policy");
    }
}
