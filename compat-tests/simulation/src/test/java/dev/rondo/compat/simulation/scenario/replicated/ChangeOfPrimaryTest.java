package dev.rondo.compat.simulation.scenario.replicated;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.isError;
import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static dev.rondo.compat.simulation.scenario.replicated.ReplicatedServer.assertEndsWithoutReply;
import static dev.rondo.compat.simulation.scenario.replicated.ReplicatedServer.assertHas;
import static dev.rondo.compat.simulation.scenario.replicated.ReplicatedServer.local;
import static dev.rondo.compat.simulation.scenario.replicated.ReplicatedServer.run;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static dev.rondo.compat.testkit.resp.Reply.status;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.simulation.scenario.replay.PlantedBugs;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.runtime.Worker;
import java.io.EOFException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the clients of a replicated server meet when its primary changes or is out of reach. */
class ChangeOfPrimaryTest {

    private static final String PASSWORD = "s3cret";
    private static final int SENTINEL_PORT = 26_379;
    private static final int TIMEOUT_MS = 10_000;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster group;
    private Machine primary;
    private Machine replica;

    private void start(Mode mode) {
        group = PlantedBugs.start(scenario, Form.REPLICATED, mode, 3, "sentinel-port " + SENTINEL_PORT);
        primary = group.primary();
        replica = group.others(primary).get(0);
    }

    private RespConnection sentinel(Machine node) {
        return group.simulation().connect(node, SENTINEL_PORT, TIMEOUT_MS);
    }

    /** A blocked client and a subscriber. */
    private List<RespConnection> waitersAt(Machine node) {
        RespConnection blocked = group.connect(node);
        String id = blocked.command("CLIENT", "ID").asText();
        blocked.sendRaw("BRPOP jobs more-jobs 0\r\n");
        RespConnection subscriber = group.connect(node);
        group.eventually(
                () -> subscriber.command("CLIENT", "LIST", "ID", id).asText().contains("flags=b"));
        subscriber.command("SUBSCRIBE", "silence");
        return List.of(blocked, subscriber);
    }

    /** Keeps 50 INCR on their way, until the connection ends. The result waits for that, and gives the last reply. */
    private Supplier<Reply> count(Machine node, String key) {
        RespConnection client = group.connect(node);
        String request = "INCR " + key + "\r\n";
        AtomicLong last = new AtomicLong();
        client.sendRaw(request.repeat(50));
        Worker counter = group.simulation().runtime().spawn("client", () -> {
            try {
                while (true) {
                    client.sendRaw(request);
                    assertEquals(integer(last.get() + 1), client.read());
                    last.incrementAndGet();
                }
            } catch (UncheckedIOException e) {
                assertInstanceOf(EOFException.class, e.getCause());
            }
        });
        group.simulation().await(ofSeconds(1), ofMillis(1), () -> last.get() > 50);
        return () -> {
            assertTrue(counter.awaitEnd(ofSeconds(5).toNanos()), "the connection does not end");
            return bulk(last.toString());
        };
    }

    // ---- switches ----

    @ParameterizedTest
    @EnumSource
    void aPrimaryThatStopsClosesOnlyItsOwnClientsAndExactlyTheirRequestsWithAReplyHaveRun(Mode mode) {
        start(mode);
        List<RespConnection> ownWaiters = waitersAt(primary);
        List<RespConnection> otherWaiters = waitersAt(replica);
        Supplier<Reply> direct = count(primary, "direct");
        RespConnection relayed = run(group.connect(replica), "CLIENT SETNAME relayed");

        primary.stop();

        assertEquals(direct.get(), relayed.command("GET", "direct"));
        ownWaiters.forEach(ReplicatedServer::assertEndsWithoutReply);
        group.eventually(() -> !primary.isAlive());
        assertEquals(bulk("relayed"), relayed.command("CLIENT", "GETNAME"));
        run(relayed, "LPUSH jobs one", "PUBLISH silence broken");
        assertEquals(List.of("jobs", "one"), otherWaiters.get(0).read().asTexts());
        assertHas("broken", otherWaiters.get(1).read());
    }

    @Test
    void aLongDebugSleepCausesAFailover() {
        start(Mode.RAFT);
        RespConnection client = run(group.connect(primary), "DEBUG SLEEP 1", "SET before 1");
        assertEquals(primary, group.primary());
        RespConnection sleeper = group.connect(replica);

        sleeper.sendRaw("DEBUG SLEEP 30\r\n");
        group.sleep(ofMillis(100));
        client.timeoutMs(3000);

        assertEquals(integer(2), client.command("INCR", "before"));
        assertFalse(sleeper.hasMore(20_000));
        assertEquals(OK, sleeper.read());
        assertEndsWithoutReply(sleeper);
        assertNotEquals(primary, group.primary());
    }

    @Test
    void aRunningScriptPreventsASwitchAndUnreadRepliesDoNot() {
        start(Mode.RAFT);
        RespConnection admin = local(group, primary);
        assertEquals(OK, admin.command(words("CONFIG SET shutdown-timeout 0 busy-reply-threshold 2000")));
        admin.command("SETRANGE", "unread", "999999", "x");
        RespConnection deaf = group.connect(primary);
        deaf.sendRaw("GET unread\r\n".repeat(100));
        deaf.read();
        RespConnection runner = group.connect(replica);
        runner.sendRaw("EVAL \"" + PlantedBugs.ENDLESS_LOOP + "\" 0\r\n");
        group.sleep(ofMillis(100));

        assertEquals(OK, admin.command("FAILOVER"));
        group.eventually(() -> group.hasLogged(primary, "still runs"));
        assertEquals(primary, group.primary());
        group.eventually(ofSeconds(2), () -> admin.command("SCRIPT", "KILL").equals(OK));
        assertError(".*killed", runner.read());

        assertEquals(OK, admin.command("CONFIG", "SET", "shutdown-timeout", "10"));
        assertEquals(OK, admin.command("FAILOVER"));
        group.eventually(ofSeconds(5), () -> group.info(primary, "role").equals("slave"));
    }

    @Test
    void aSwitchIsInProgressAsSoonAsFailoverHasAnswered() {
        start(Mode.ASYNC);
        RespConnection admin = run(group.connect(primary), "RONDO LOCAL");

        admin.sendRaw("FAILOVER\r\nFAILOVER\r\nINFO replication\r\n");

        assertEquals(OK, admin.read());
        assertError("ERR FAILOVER already in progress", admin.read());
        assertTrue(admin.read().asText().contains("master_failover_state:failover-in-progress"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLocalClientThatWaitsForThePrimaryIsUnblockedWhenItsNodeLosesTheRole(boolean isOrderly) {
        start(Mode.ASYNC);
        List<RespConnection> clients = List.of(local(group, primary), local(group, primary));
        clients.get(0).sendRaw("BLPOP jobs 0\r\n");
        clients.get(1).sendRaw("WAIT 3 0\r\n");
        group.sleep(ofMillis(100));

        if (isOrderly) {
            run(group.connect(replica), "FAILOVER");
        } else {
            group.others(primary).forEach(Machine::kill);
        }

        clients.forEach(client -> assertError("UNBLOCKED force unblock", client.read()));
    }

    @Test
    void sentinelsAnnounceASwitch() {
        start(Mode.RAFT);
        RespConnection subscriber = sentinel(primary);
        subscriber.command("SUBSCRIBE", "+switch-master");
        group.ask(primary, "PUBLISH", "+switch-master", "forged");
        RespConnection client = run(group.connect(primary), "CLIENT SETNAME kept");

        assertEquals(OK, sentinel(replica).command("SENTINEL", "FAILOVER", "mymaster"));

        Reply event = subscriber.read();
        group.awaitWhole();
        assertEquals(bulk("kept"), client.command("CLIENT", "GETNAME"));
        String message =
                ("mymaster " + primary.address() + " " + group.primary().address()).replace(':', ' ');
        assertEquals(List.of("message", "+switch-master", message), event.asTexts());
    }

    // ---- faults ----

    @Test
    void bothNodesDropTheClientsOfABrokenLink() {
        start(Mode.RAFT);
        List<RespConnection> waiters = waitersAt(replica);

        Runnable heal = group.cut(replica, primary);

        waiters.forEach(ReplicatedServer::assertEndsWithoutReply);
        group.eventually(ofSeconds(10), () -> group.figure(primary, "blocked_clients") == 0);
        RespConnection patient = group.connect(replica);
        patient.sendRaw("SET after healing\r\n");
        assertFalse(patient.hasMore(500));
        heal.run();
        assertEquals(OK, patient.read());
        assertEquals(status("PONG"), patient.command("PING"));
    }

    @Test
    void aClientThatComesDuringAnElectionWaitsForTheNewPrimary() {
        start(Mode.RAFT);
        List<RespConnection> waiters = waitersAt(replica);

        primary.kill();

        List<RespConnection> clients =
                group.others().stream().map(group::connect).toList();
        clients.forEach(client -> client.sendRaw("SET after election\r\n"));
        for (RespConnection client : clients) {
            assertTrue(client.hasMore(3000));
            assertEquals(OK, client.read());
        }
        waiters.forEach(ReplicatedServer::assertEndsWithoutReply);
    }

    @Test
    void theNextPrimaryKnowsTheScriptsFromEval() {
        start(Mode.RAFT);
        String script = "return redis.call('INCR', 'b')";
        String sha1 = group.route("EVAL", "return redis.sha1hex(ARGV[1])", "0", script)
                .asText();
        assertEquals(integer(1), group.route("INCR", "a"));
        assertEquals(integer(1), group.route("EVAL", script, "0"));

        primary.kill();

        RespConnection client = group.connect(replica);
        client.command("MULTI");
        client.command("INCR", "a");
        client.command("EVALSHA", sha1, "0");
        assertEquals(List.of(integer(2), integer(2)), client.command("EXEC").asList());
    }

    @Test
    void aScriptThatOutlastsItsPrimaryLeavesNoWrite() {
        start(Mode.RAFT);
        assertEquals(OK, group.route("CONFIG", "SET", "busy-reply-threshold", "50"));
        assertEquals(OK, group.route("SET", "a", "1"));
        RespConnection reader = group.connect(primary, Port.REPLICA);
        String script = "redis.call('INCR', 'a') redis.call('INCR', 'b') " + PlantedBugs.ENDLESS_LOOP;
        group.connect(primary).sendRaw("EVAL \"" + script + "\" 0\r\n");
        group.eventually(() -> isError(reader.command("GET", "b"), "BUSY"));

        Runnable heal = group.isolate(primary); // an orderly switch would wait for the script
        group.eventually(() -> group.others(primary).stream()
                .anyMatch(node -> group.info(node, "role").equals("master")));
        heal.run();

        assertEquals(integer(11), group.route(replica, "INCRBY", "a", "10"));
        group.eventually(() -> reader.command("GET", "a").equals(bulk("11")));
        assertTrue(reader.command("GET", "b").isNil());
        assertEquals(1, group.figure(primary, "raft_checkpoints_loaded"));
        group.awaitWhole();
        group.assertEqualCopies();
    }

    @Test
    void withoutAMajorityNobodyHangsAndShutdownStillWorks() {
        start(Mode.RAFT);
        List<RespConnection> waiters = new ArrayList<>(waitersAt(primary));
        RespConnection subscriber = sentinel(primary);
        subscriber.command("SUBSCRIBE", "+switch-master");
        waiters.add(subscriber);
        RespConnection admin = local(group, primary);
        RespConnection reader = group.connect(primary, Port.REPLICA);

        for (Machine node : group.others(primary)) {
            Supplier<Reply> relayed = count(node, "through-" + node);
            RespConnection client = group.connect(node);
            client.sendRaw("SHUTDOWN\r\n");
            assertEndsWithoutReply(client);
            assertEquals(relayed.get(), reader.command("GET", "through-" + node));
            group.eventually(() -> !node.isAlive());
        }

        waiters.forEach(ReplicatedServer::assertEndsWithoutReply);
        RespConnection sentinel = sentinel(primary);
        assertTrue(sentinel.command(words("SENTINEL GET-MASTER-ADDR-BY-NAME mymaster"))
                .isNil());
        assertError("NOQUORUM 1 usable", sentinel.command("SENTINEL", "CKQUORUM", "mymaster"));
        assertEquals(OK, admin.command("CONFIG", "SET", "primary-wait-timeout", "100"));
        RespConnection client = group.connect(primary);
        client.sendRaw("SELECT 1\r\nFLUSHDB\r\n");
        assertError("LOADING No primary: this node does not reach a majority", client.read());
        assertEndsWithoutReply(client);
        assertHas("relay_refused_clients:1", admin.command("INFO", "replication"));

        assertError("UNCONFIRMED The change was applied", admin.command("CONFIG", "SET", "requirepass", PASSWORD));
        assertError("NOAUTH", group.ask(primary, "SHUTDOWN"));
        RespConnection operator = group.connect(primary);
        assertEquals(OK, operator.command("AUTH", PASSWORD));
        operator.sendRaw("SHUTDOWN\r\n");
        group.eventually(() -> !primary.isAlive());
    }
}
