package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.expect;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.read;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.run;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.send;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.fileOf;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.refusalOf;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.restart;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.network.Impairment;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Users, settings, functions and scripts on nodes that join, restart and are cut off. */
class ClusterStateTest {
    private static final String LIBRARY = "#!lua name=l\nredis.register_function('f', function() return 7 end)";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster cluster;
    private Machine one;
    private Machine two;

    /** The first node founds the cluster alone. */
    private void prepare(Mode mode) {
        cluster = scenario.prepare(Form.SHARDED, mode, 2, "rebalance-slots 16384");
        one = cluster.node(0);
        two = cluster.node(1);
        cluster.nodes().forEach(node -> node.configure("join " + one.busAddress()));
    }

    private void startWith(String... lines) throws IOException {
        configure(lines);
        restart(cluster, one);
        restart(cluster, two);
        cluster.eventually(() -> Files.exists(fileOf(one, "peers"))); // without it, the first node would restart alone
    }

    private void configure(String... lines) throws IOException {
        write(Machine.CONFIG_FILE, String.join("\n", lines));
    }

    /** Both machines have the same files. */
    private void write(String file, String content) throws IOException {
        for (Machine node : cluster.nodes()) {
            Files.writeString(fileOf(node, file), content);
        }
    }

    private RespConnection logIn(Machine node, String login) {
        RespConnection client = cluster.connect(node);
        expect("OK", client, "AUTH " + login);
        return client;
    }

    private void awaitMembers(int count, RespConnection... clients) {
        cluster.eventually(() -> Stream.of(clients)
                .allMatch(client -> run(client, "CLUSTER INFO").contains("cluster_size:" + count)));
    }

    @Test
    void whoJoinsTakesOverWhatTheClusterHasAndAChangeOnAnyNodeReachesAll() {
        prepare(Mode.ASYNC);
        restart(cluster, one.configure("replicas 0", "lost-slots reset", "notify-keyspace-events Ex"));
        restart(cluster, two.configure("replicas 2"));
        RespConnection here = cluster.connect(one);
        RespConnection there = cluster.connect(two);
        expect("[replicas, 0]", there, "CONFIG GET replicas");
        expect("[lost-slots, reset]", there, "CONFIG GET lost-slots");
        expect("[notify-keyspace-events, xE]", there, "CONFIG GET notify-keyspace-events");

        expect("OK", there, "CONFIG SET replicas 1 commit-without-replicas continue");
        cluster.eventually(ofSeconds(1), () -> run(here, "CONFIG GET replicas").equals("[replicas, 1]"));
        expect("[commit-without-replicas, continue]", here, "CONFIG GET commit-without-replicas");

        String refusal = refusalOf(cluster, cluster.machines().addMachine().configure("commit-mode replica"));
        assertTrue(refusal.startsWith("this node is configured with commit-mode replica, its cluster has async;"));
        expect("OK", here, "CONFIG SET commit-mode replica");
        cluster.eventually(
                ofSeconds(1), () -> run(there, "CONFIG GET commit-mode").equals("[commit-mode, replica]"));
    }

    @ParameterizedTest
    @EnumSource
    void changesReachNodesThatJoinOrReturnAndSurviveARestartOfAll(Mode mode) throws IOException {
        prepare(mode);
        configure("timeout 500", "user bob on >old +@all");
        restart(cluster, one);
        RespConnection admin = cluster.connect(one);
        expect("OK", admin, "ACL SETUSER alice on >word +ping");
        expect("OK", admin, "CONFIG SET requirepass secret timeout 700 lost-slots reset maxclients 77");
        assertEquals(bulk("l"), admin.command("FUNCTION", "LOAD", LIBRARY));
        String sha1 = admin.command("SCRIPT", "LOAD", "return 8").asText();
        Consumer<Machine> hasAll = node -> {
            expect("NOAUTH", cluster.connect(node), "PING");
            expect("NOPERM", logIn(node, "alice word"), "TIME");
            RespConnection client = logIn(node, "secret");
            expect("[lost-slots, reset, timeout, 700]", client, "CONFIG GET timeout lost-slots");
            assertNotEquals("[maxclients, 77]", run(client, "CONFIG GET maxclients"));
            expect("7", client, "FCALL f 0");
            expect("8", client, "EVALSHA " + sha1 + " 0");
        };
        restart(cluster, two);
        hasAll.accept(two);

        two.kill();
        expect("UNCONFIRMED", admin, "ACL DELUSER bob");
        expect("UNCONFIRMED", admin, "ACL DELUSER bob");
        expect("OK", admin, "ACL SETUSER carol on >new");
        restart(cluster, two);
        expect("WRONGPASS", cluster.connect(two), "AUTH bob old");
        logIn(two, "carol new");

        restart(cluster, one, two);
        for (Machine node : cluster.nodes()) {
            hasAll.accept(node);
            expect("WRONGPASS", cluster.connect(node), "AUTH bob old");
            assertFalse(
                    Files.readString(fileOf(node, "cluster-state"), ISO_8859_1).contains("secret"));
        }
    }

    @Test
    void aHealedPartitionUndoesNoRevocation() throws IOException {
        prepare(Mode.ASYNC);
        startWith("user deleted on >p", "user disabled on >p", "user rotated on >p", "user restricted on >p +time");
        cluster.awaitWhole();
        RespConnection here = cluster.connect(one);
        RespConnection there = cluster.connect(two);
        Runnable heal = cluster.isolate(two);
        awaitMembers(1, here, there);

        for (String revocation : List.of(
                "DELUSER deleted", "SETUSER disabled off", "SETUSER rotated <p >q", "SETUSER restricted -time")) {
            expect("UNCONFIRMED The change was applied, but " + two.address() + " is away.", here, "ACL " + revocation);
        }
        expect("UNCONFIRMED", here, "CONFIG SET requirepass secret");
        for (String user : List.of("deleted", "disabled", "rotated", "restricted")) {
            expect("OK", there, "ACL SETUSER " + user + " +get");
        }
        expect("UNCONFIRMED", there, "ACL SETUSER default -keys");
        expect("OK", there, "CONFIG SET hz 20");
        expect("OK", there, "ACL SETUSER unknown on >p");
        expect("UNCONFIRMED", here, "ACL DELUSER unknown");
        List<RespConnection> intruders =
                List.of(there, logIn(two, "deleted p"), logIn(two, "disabled p"), logIn(two, "rotated p"));

        heal.run();
        intruders.forEach(client -> assertTrue(client.isClosedByServer()));
        awaitMembers(2, here, logIn(two, "secret"));

        expect("0", here, "ACL DELUSER deleted");
        for (Machine node : cluster.nodes()) {
            for (String user : List.of("deleted", "disabled", "rotated", "default")) {
                expect("WRONGPASS", cluster.connect(node), "AUTH " + user + " p");
            }
            expect("NOPERM", logIn(node, "restricted p"), "TIME");
            expect("[hz, 20]", logIn(node, "secret"), "CONFIG GET hz");
        }
    }

    @Test
    void anEditOfTheFilesChangesTheClusterOnce() throws IOException {
        prepare(Mode.ASYNC);
        write("/password", "one");
        startWith(
                "requirepass-file /password",
                "lost-slots reset",
                "hz 20",
                "timeout 500",
                "replicas 0",
                "user old on >p");
        expect("OK", logIn(one, "one"), "ACL SETUSER default -time");

        write("/password", "two");
        configure("requirepass-file /password", "lost-slots reset", "hz 30", "replicas 2", "user new on >p");
        restart(cluster, two);
        expect("OK", logIn(two, "two"), "ACL SETUSER new"); // waits for the other node
        RespConnection before = logIn(one, "two");
        expect("NOPERM", before, "TIME");
        expect("[default, new]", before, "ACL USERS");
        expect("[hz, 30, replicas, 2, timeout, 0]", before, "CONFIG GET hz replicas timeout");
        cluster.eventually(() -> !run(before, "INFO cluster").contains("cluster_slots_replica:0"));

        run(before, "ACL DELUSER new");
        expect("OK", before, "CONFIG SET hz 40");
        restart(cluster, one);
        RespConnection after = logIn(one, "two");
        expect("[default]", after, "ACL USERS");
        expect("[hz, 40]", after, "CONFIG GET hz");

        write("/password", "three");
        expect("OK", after, "ACL LOAD");
        expect("WRONGPASS", cluster.connect(two), "AUTH two");
        logIn(two, "three");
    }

    @Test
    void aNodeThatStartsWithAnEarlierEditUndoesNoLaterOne() throws IOException {
        String second = "user alice on >two\nuser bob on >p";
        prepare(Mode.ASYNC);
        write("/users.acl", "user alice on >one");
        startWith("aclfile /users.acl", "lost-slots reset");
        for (String content : List.of(second, "user alice on >three")) {
            write("/users.acl", content);
            expect("OK", cluster.connect(one), "ACL LOAD");
        }

        write("/users.acl", second);
        restart(cluster, two);
        expect("[alice, default]", cluster.connect(two), "ACL USERS");
        logIn(two, "alice three");

        restart(cluster, one); // this node has seen the later edit, so the same file is a way back
        logIn(one, "alice two");
        logIn(one, "bob p");
    }

    @ParameterizedTest
    @CsvSource({"ACL SAVE, aclfile ../users.acl", "CONFIG REWRITE, hz 20"})
    void aSavedFileBringsNoDeletedUserBack(String save, String line) throws IOException {
        prepare(Mode.ASYNC);
        write("/users.acl", "");
        configure(line);
        restart(cluster, one);
        RespConnection admin = cluster.connect(one);
        for (String command : List.of("ACL SETUSER alice on >p", "CONFIG SET hz 30", save, "CONFIG SET hz 40")) {
            expect("OK", admin, command);
        }
        expect("1", admin, "ACL DELUSER alice");

        restart(cluster, one);

        expect("[default]", cluster.connect(one), "ACL USERS");
        expect("[hz, 40]", cluster.connect(one), "CONFIG GET hz");
    }

    @Test
    void anOperatorWhoIsLockedOutAddsAUserAndAMissingPasswordOpensNothing() throws IOException {
        prepare(Mode.ASYNC);
        configure("requirepass forgotten");
        restart(cluster, one);

        configure("user rescue on >p ~* &* +@all");
        restart(cluster, one);

        expect("NOAUTH", cluster.connect(one), "PING");
        RespConnection rescue = logIn(one, "rescue p");
        expect("OK", rescue, "CONFIG SET requirepass new");
        expect("1", rescue, "ACL DELUSER rescue");
        assertTrue(rescue.isClosedByServer());
        logIn(one, "new");
    }

    @Test
    void eachReplyWaitsForTheOtherNode() throws IOException {
        prepare(Mode.ASYNC);
        write("/users.acl", "user alice on >p");
        startWith("aclfile /users.acl");
        cluster.simulation()
                .impair(List.of(one), List.of(two), Impairment.slow(ofMillis(20).toNanos()));
        RespConnection here = cluster.connect(one);
        RespConnection there = cluster.connect(two);
        RespConnection alice = logIn(two, "alice p");

        write("/users.acl", "user bob on >p");
        expect("OK", here, "ACL LOAD");
        expect("[bob, default]", there, "ACL USERS");
        assertTrue(alice.isClosedByServer());

        RespConnection thief = logIn(two, "bob p");
        expect("OK", here, "ACL SETUSER bob <p >q");
        expect("NOPERM", thief, "TIME");
        write("/users.acl", "user bob on >r");
        expect("OK", here, "ACL LOAD");
        assertTrue(thief.isClosedByServer());

        send(here, "MULTI; ACL DELUSER bob; CONFIG SET hz 20; EXEC; PING");
        assertEquals(List.of("OK", "QUEUED", "QUEUED", "[1, OK]", "PONG"), read(here, 5));
        expect("[default]", there, "ACL USERS");

        String sha1 = here.command("SCRIPT", "LOAD", "return 1").asText();
        expect("[1]", there, "SCRIPT EXISTS " + sha1);
        expect("OK", here, "SCRIPT FLUSH");
        expect("[0]", there, "SCRIPT EXISTS " + sha1);
    }

    @Test
    void theStateHasLimits() throws IOException {
        prepare(Mode.ASYNC);
        startWith();
        RespConnection client = cluster.connect(one);

        expect("ERR The loaded scripts of a cluster can take up to 4 MB", client, "SCRIPT LOAD " + "-".repeat(4 << 20));
        expect("ERR The users of a cluster", client, "ACL SETUSER " + "x".repeat(4 << 20));
        String name = "x".repeat(1025);
        expect("ERR The users of a cluster can have names", client, "ACL SETUSER " + name);
        assertError(".*can have names", client.command("FUNCTION", "LOAD", LIBRARY.replace("=l", "=" + name)));
        expect("[default]", client, "ACL USERS");

        String displaced = client.command("SCRIPT", "LOAD", "return 2").asText();
        for (int i = 0; i < 66; i++) { // more than 4 MB
            assertFalse(client.command("SCRIPT", "LOAD", "-".repeat(64_000) + i).isError());
        }
        expect("2", client, "EVALSHA " + displaced + " 0");
    }

    @Test
    void aNewNodeWithAPasswordDoesNotServeWithoutOne() {
        prepare(Mode.ASYNC);
        restart(cluster, one);

        restart(cluster, two.configure("requirepass secret", "maxmemory-policy allkeys-lru"));

        expect("NOAUTH", cluster.connect(two), "PING");
        expect("[maxmemory-policy, noeviction]", logIn(two, "secret"), "CONFIG GET maxmemory-policy");
    }
}
