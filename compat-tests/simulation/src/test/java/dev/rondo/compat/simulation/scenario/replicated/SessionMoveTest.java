package dev.rondo.compat.simulation.scenario.replicated;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.replicated.ReplicatedServer.assertEndsWithoutReply;
import static dev.rondo.compat.simulation.scenario.replicated.ReplicatedServer.assertHas;
import static dev.rondo.compat.simulation.scenario.replicated.ReplicatedServer.failOver;
import static dev.rondo.compat.simulation.scenario.replicated.ReplicatedServer.local;
import static dev.rondo.compat.simulation.scenario.replicated.ReplicatedServer.run;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static dev.rondo.compat.testkit.resp.Reply.status;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.simulation.scenario.replay.PlantedBugs;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.runtime.Worker;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In an orderly switch, connections at all nodes go on with the next primary. No client here connects twice. */
class SessionMoveTest {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster group;
    private Machine primary;
    private Machine replica;

    private void start(Mode mode, String... directives) {
        group = PlantedBugs.start(scenario, Form.REPLICATED, mode, 3, directives);
        primary = group.primary();
        replica = group.others(primary).get(0);
    }

    /** One client at each node. After a switch, one of them has made each kind of move. */
    private List<RespConnection> atAllNodes(String... commands) {
        return group.nodes().stream()
                .map(node -> run(group.connect(node), commands))
                .toList();
    }

    private long lostSessions() {
        return group.others().stream()
                .mapToLong(node -> group.figure(node, "relay_lost_sessions"))
                .sum();
    }

    /** Repeats a step on a thread of its own. The result ends that, and gives the number of steps. */
    private LongSupplier repeat(LongConsumer step) {
        AtomicLong steps = new AtomicLong();
        AtomicBoolean isOver = new AtomicBoolean();
        Worker worker = group.simulation().runtime().spawn("client", () -> {
            while (!isOver.get()) {
                step.accept(steps.get());
                steps.incrementAndGet();
                group.simulation().runtime().pause(ofMillis(20).toNanos());
            }
        });
        return () -> {
            isOver.set(true);
            assertTrue(worker.awaitEnd(ofSeconds(5).toNanos()), "the client hangs");
            return steps.get();
        };
    }

    // ---- what moves ----

    @ParameterizedTest
    @EnumSource
    void pipelinesAndMessagesAreExactThroughSeveralSwitches(Mode mode) {
        start(mode);
        run(group.connect(primary), "ACL SETUSER app on >pw ~* &* +@all");
        List<RespConnection> subscribers = atAllNodes("SUBSCRIBE news");
        List<LongSupplier> writers = new ArrayList<>();
        for (RespConnection client : atAllNodes("AUTH app pw", "SELECT 3")) {
            String key = "count" + writers.size();
            writers.add(repeat(step -> {
                client.sendRaw(("INCR " + key + "\r\nPUBLISH news " + key + "\r\n").repeat(10));
                for (int i = 1; i <= 10; i++) {
                    assertEquals(integer(10 * step + i), client.read());
                    assertEquals(integer(3), client.read());
                }
            }));
        }

        for (int i = 0; i < 4; i++) {
            failOver(group);
        }

        long messages = 10 * writers.stream().mapToLong(LongSupplier::getAsLong).sum();
        for (RespConnection subscriber : subscribers) {
            for (int i = 0; i < messages; i++) {
                assertHas("news", subscriber.read());
            }
            assertFalse(subscriber.hasMore(100));
        }
        assertEquals(integer(3), run(group.connect(replica), "SELECT 3").command("DBSIZE"));
        assertEquals(0, lostSessions());
    }

    @Test
    void idLoginAndOptionsStay() {
        start(Mode.RAFT);
        run(group.connect(primary), "ACL SETUSER app on >pw ~* +@all -flushall");
        List<RespConnection> clients = atAllNodes(
                "HELLO 3 AUTH app pw SETNAME worker",
                "SELECT 5",
                "CLIENT NO-EVICT on",
                "CLIENT NO-TOUCH on",
                "CLIENT SETINFO lib-name some-library");
        Function<RespConnection, List<String>> state =
                client -> Stream.of(client.command("CLIENT", "INFO").asText().split("\\s"))
                        .filter(field -> field.matches("(id|addr|laddr|name|flags|db|user|resp|lib-name)=.*"))
                        .toList();
        List<List<String>> before = clients.stream().map(state).toList();
        clients.forEach(client -> client.sendRaw("CLIENT REPLY SKIP\r\n"));

        failOver(group);

        clients.forEach(client -> client.sendRaw("ECHO unheard\r\n"));
        assertEquals(before, clients.stream().map(state).toList());
        clients.forEach(client -> assertError("NOPERM", client.command("FLUSHALL")));
    }

    @Test
    void aClientWithoutALoginStillHasNone() {
        start(Mode.RAFT);
        RespConnection admin = run(local(group, primary), "CONFIG SET requirepass secret");
        List<RespConnection> strangers =
                group.nodes().stream().map(group::connect).toList();
        strangers.forEach(client -> assertError("NOAUTH", client.command("PING")));

        run(admin, "FAILOVER");
        group.eventually(() -> admin.command("INFO", "replication").asText().contains("role:slave"));

        strangers.forEach(client -> assertError("NOAUTH", client.command("PING")));
        strangers.forEach(client -> run(client, "AUTH secret", "PING"));
    }

    @Test
    void anOpenTransactionGoesOnAndAWatchCountsAsTouched() {
        start(Mode.RAFT);
        List<RespConnection> open = atAllNodes("MULTI", "SELECT 2", "INCR a");
        List<RespConnection> watching = atAllNodes("WATCH w", "MULTI", "INCR b");
        List<RespConnection> broken = atAllNodes("MULTI", "INCR b");
        broken.forEach(client -> assertError("ERR", client.command("NONSENSE")));

        failOver(group);

        for (int i = 0; i < 3; i++) {
            assertEquals(
                    List.of(OK, integer(2 * i + 1), integer(2 * i + 2)),
                    run(open.get(i), "INCR a").command("EXEC").asList());
            assertTrue(watching.get(i).command("EXEC").isNil());
            assertError("EXECABORT", broken.get(i).command("EXEC"));
        }
        assertEquals(
                List.of(integer(1)),
                run(watching.get(0), "MULTI", "INCR b").command("EXEC").asList());
    }

    @Test
    void blockedCommandsGoOnWithTheRestOfTheirTimeouts() {
        start(Mode.ASYNC);
        List<RespConnection> poppers = atAllNodes();
        List<RespConnection> impatient = atAllNodes();
        List<RespConnection> waiters = atAllNodes();
        poppers.forEach(client -> client.sendRaw("BLPOP jobs 0\r\nECHO behind\r\n"));
        impatient.forEach(client -> client.sendRaw("BLPOP nothing 10\r\n"));
        waiters.forEach(client -> client.sendRaw("WAIT 5 10000\r\n"));
        Duration began = group.simulation().now();
        group.sleep(ofSeconds(4));

        failOver(group);

        run(group.connect(replica), "RPUSH jobs job job job");
        for (RespConnection client : poppers) {
            assertEquals(List.of("jobs", "job"), client.read().asTexts());
            assertEquals(bulk("behind"), client.read());
        }
        impatient.forEach(client -> assertTrue(client.read().isNil()));
        waiters.forEach(client -> assertEquals(integer(2), client.read()));
        long waitedMs = group.simulation().now().minus(began).toMillis();
        assertTrue(waitedMs >= 10_000 && waitedMs < 10_300, () -> waitedMs + " ms");
    }

    @Test
    void aReaderOfNewStreamEntriesGetsThoseThatComeRightAfterTheSwitch() {
        start(Mode.RAFT);
        List<RespConnection> writers = atAllNodes("XADD log * before 1");
        List<RespConnection> readers = atAllNodes();
        readers.forEach(client -> client.sendRaw("XREAD COUNT 1 BLOCK 0 STREAMS log $\r\n"));
        run(writers.get(0), "CLIENT PAUSE 60000 WRITE");
        writers.forEach(client -> client.sendRaw("XADD log * after 1\r\n"));

        failOver(group);

        String first = writers.stream()
                .map(client -> client.read().asText())
                .min(Comparator.naturalOrder())
                .orElseThrow();
        readers.forEach(client -> assertHas(first, client.read()));
    }

    @Test
    void aClientPauseDoesNotReturnWithItsPrimary() {
        start(Mode.RAFT);
        run(group.connect(replica), "CLIENT PAUSE 600000 WRITE");

        failOver(group);
        Machine successor = group.primary();
        group.stop(group.others(primary, successor).get(0)); // so the role can only go back
        RespConnection client = run(group.connect(primary), "FAILOVER");
        group.eventually(() -> group.info(primary, "role").equals("master"));

        run(client, "SET key value");
    }

    @Test
    void manyWatchedKeysDoNotKeepASessionFromMoving() {
        start(Mode.RAFT);
        RespConnection client = group.connect(replica);
        Stream<String> keys = IntStream.range(0, 60_000).mapToObj(i -> "key" + i);
        assertEquals(OK, client.command(Stream.concat(Stream.of("WATCH"), keys).toArray(String[]::new)));

        failOver(group);

        assertTrue(run(client, "MULTI", "PING").command("EXEC").isNil());
    }

    @Test
    void cachesAreEmptiedAndThenTrackedAgain() {
        start(Mode.RAFT);
        List<RespConnection> caches = new ArrayList<>(atAllNodes("HELLO 3", "CLIENT TRACKING ON", "GET key"));
        caches.addAll(atAllNodes("HELLO 3", "CLIENT TRACKING ON BCAST PREFIX k"));
        RespConnection receiver = group.connect(replica);
        String id = receiver.command("CLIENT", "ID").asText();
        run(receiver, "SUBSCRIBE __redis__:invalidate");
        RespConnection redirected = run(group.connect(primary), "CLIENT TRACKING ON REDIRECT " + id);

        failOver(group);

        for (RespConnection cache : caches) {
            assertTrue(cache.read().items().get(1).isNil(), "the message for all keys");
            run(cache, "GET key");
        }
        assertTrue(receiver.read().items().get(2).isNil());
        run(redirected, "GET key");
        run(group.connect(replica), "SET key new");
        caches.forEach(cache -> assertHas("key", cache.read()));
        assertHas("key", receiver.read());
    }

    @Test
    void halfARequestMovesToo() {
        start(Mode.RAFT);
        String value = "x".repeat(300_000);
        String request = "*3\r\n$6\r\nAPPEND\r\n$1\r\nk\r\n$" + value.length() + "\r\n" + value + "\r\n";
        Map<RespConnection, String> rests = new LinkedHashMap<>();
        for (int cut : List.of(2, 4, 10, 25, 200_000, request.length() - 1)) {
            for (RespConnection client : atAllNodes("PING")) {
                client.sendRaw(request.substring(0, cut));
                rests.put(client, request.substring(cut));
            }
        }

        failOver(group);

        AtomicLong length = new AtomicLong();
        rests.forEach((client, rest) -> {
            client.sendRaw(rest);
            assertEquals(integer(length.addAndGet(value.length())), client.read());
        });
    }

    @Test
    void rondoLocalTakesTheSessionToTheAddressedNode() {
        start(Mode.RAFT);
        RespConnection client = run(group.connect(replica), "CLIENT SETNAME mine");

        client.sendRaw("INCR a\r\nRONDO LOCAL\r\nCLIENT GETNAME\r\nINCR a\r\n");

        assertEquals(List.of(integer(1), OK, bulk("mine")), List.of(client.read(), client.read(), client.read()));
        assertError("READONLY", client.read());
        assertEquals(0, group.figure(replica, "relayed_clients"));
    }

    @Test
    void aClientThatWritesALongPipelineBeforeItReadsGoesOn() {
        start(Mode.RAFT);
        String echo = "*2\r\n$4\r\nECHO\r\n$100000\r\n" + "x".repeat(100_000) + "\r\n";
        List<RespConnection> clients = atAllNodes();
        clients.forEach(client -> client.sendRaw(echo.repeat(60)));

        failOver(group);
        clients.forEach(client -> client.sendRaw(echo.repeat(60)));
        group.sleep(ofSeconds(10));

        for (RespConnection client : clients) {
            for (int i = 0; i < 120; i++) {
                assertEquals(100_000, client.read().asText().length());
            }
            run(client, "PING");
        }
    }

    @Test
    void aRelayedClientThatReadsLateOutlastsTheStopOfThePrimary() {
        start(Mode.RAFT);
        RespConnection client = run(group.connect(replica), "SETRANGE large 499999 x");
        client.sendRaw("INCR count\r\nGET large\r\n".repeat(30));
        group.sleep(ofMillis(500));

        primary.stop();
        group.sleep(ofSeconds(3));

        assertEquals(503, group.page(primary, "/ready").status());
        for (int i = 1; i <= 30; i++) {
            assertEquals(integer(i), client.read());
            assertEquals(500_000, client.read().asText().length());
        }
        group.eventually(ofSeconds(5), () -> !primary.isAlive());
        run(client, "PING");
    }

    @Test
    void sessionsMoveAlthoughTheNewPrimaryIsFull() {
        start(Mode.RAFT);
        List<RespConnection> admins =
                group.nodes().stream().map(node -> local(group, node)).toList();
        List<RespConnection> clients = Stream.generate(() -> atAllNodes("PING"))
                .limit(10)
                .flatMap(List::stream)
                .toList();
        admins.forEach(admin -> run(admin, "CONFIG SET maxclients 1"));

        run(clients.get(0), "FAILOVER");
        group.sleep(ofSeconds(1));

        clients.forEach(client -> run(client, "INCR count"));
        assertHas("role:slave", admins.get(group.nodes().indexOf(primary)).command("INFO", "replication"));
    }

    // ---- what does not move ----

    @Test
    void aSubscriberStaysWithThePrimaryAfterRondoLocal() {
        start(Mode.RAFT);
        RespConnection client = run(group.connect(replica), "HELLO 3", "SUBSCRIBE news");

        assertError("ERR The primary can't pass this command back", client.command("RONDO", "LOCAL"));
    }

    @Test
    void aMonitorAndAHugeSessionAreClosedAndCounted() {
        start(Mode.RAFT);
        RespConnection huge = run(group.connect(replica), "MULTI", "ECHO " + "x".repeat(9 << 20));
        RespConnection admin = local(group, primary);
        RespConnection monitor = run(group.connect(replica), "MONITOR");

        run(admin, "FAILOVER");

        assertEndsWithoutReply(huge);
        assertThrows(
                UncheckedIOException.class,
                () -> Stream.generate(monitor::read).limit(100).forEach(line -> {}));
        assertEquals(2, lostSessions());
    }

    @Test
    void aClientThatDoesNotReadDelaysNobodyAndNoneOfItsRequestsRunsTwice() {
        start(Mode.RAFT);
        RespConnection other = run(group.connect(replica), "SETRANGE large 499999 x");
        List<RespConnection> deaf = atAllNodes();
        for (int i = 0; i < deaf.size(); i++) {
            deaf.get(i).sendRaw(("INCR count" + i + "\r\nGET large\r\n").repeat(30));
        }
        group.sleep(ofMillis(500));

        run(other, "FAILOVER");
        group.sleep(ofMillis(10));
        other.timeoutMs(300);
        group.always(ofSeconds(2), () -> !other.command("INCR", "other").isError());

        assertNotEquals(primary, group.primary());
        for (RespConnection client : deaf) {
            for (int i = 1; i <= 30; i++) {
                assertEquals(integer(i), client.read());
                assertEquals(500_000, client.read().asText().length());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSessionDoesNotOutliveItsUser(boolean isNameReused) {
        start(Mode.RAFT);
        RespConnection admin = run(group.connect(primary), "ACL SETUSER app on >pw ~* +get");
        RespConnection otherAdmin = run(group.connect(primary), "PING");
        RespConnection oldPrimary = local(group, primary);
        RespConnection client = run(group.connect(replica), "AUTH app pw");
        Runnable thaw = replica.pause(); // so the session stays on its way
        run(admin, "FAILOVER");
        group.eventually(() -> oldPrimary.command("ROLE").toString().contains("slave"));

        admin.sendRaw("ACL DELUSER app\r\n");
        group.sleep(ofMillis(100));
        otherAdmin.sendRaw(isNameReused ? "ACL SETUSER app on >other ~* +@all\r\n" : "PING\r\n");
        client.sendRaw("SET stolen 1\r\n");
        group.sleep(ofMillis(100));
        thaw.run();

        assertEndsWithoutReply(client);
        assertEquals(integer(0), group.route("EXISTS", "stolen"));
        assertEquals(1, lostSessions());
    }

    @Test
    void aSubscriberThatIsFarBehindIsClosedAfterItsMessages() {
        start(Mode.RAFT);
        RespConnection client = run(group.connect(replica), "SUBSCRIBE news");
        RespConnection publisher = run(group.connect(primary), "PUBLISH news " + "x".repeat(8 << 20));
        group.sleep(ofMillis(500));

        run(publisher, "FAILOVER");
        publisher.timeoutMs(300);
        group.always(
                ofSeconds(1),
                () -> !publisher.command("PUBLISH", "other", "at once").isError());

        assertEquals(8 << 20, client.read().asTexts().get(2).length());
        assertEndsWithoutReply(client);
        assertEquals(1, lostSessions());
    }

    @Test
    void theNewPrimaryDoesNotWaitForACachingClientThatHasGone() {
        start(Mode.RAFT, "busy-reply-threshold 1000");
        RespConnection admin = local(group, primary);
        RespConnection other = run(group.connect(primary), "PING");
        RespConnection cache = run(group.connect(replica), "HELLO 3", "CLIENT TRACKING ON");
        group.connect(primary).sendRaw("EVAL \"" + PlantedBugs.ENDLESS_LOOP + "\" 1 other\r\n");
        group.sleep(ofMillis(100));
        run(admin, "FAILOVER"); // it waits for the script
        group.sleep(ofMillis(100));
        cache.sendRaw("GET key\r\n");
        group.sleep(ofMillis(100));
        replica.host().resetConnectionsWith(primary.host());
        group.sleep(ofSeconds(1));

        group.eventually(() -> admin.command("SCRIPT", "KILL").equals(OK));

        other.timeoutMs(500);
        run(other, "INCR count");
        assertNotEquals(primary, group.primary());
    }

    // ---- switches that fail ----

    @Test
    void afterASwitchThatFailsAllClientsGoOnWithTheSamePrimary() {
        start(Mode.RAFT, "shutdown-timeout 0", "busy-reply-threshold 2000");
        RespConnection admin = local(group, primary);
        List<RespConnection> poppers = atAllNodes();
        poppers.forEach(client -> client.sendRaw("BLPOP jobs 0\r\n"));
        List<RespConnection> writers = atAllNodes("WATCH untouched");
        group.connect(primary).sendRaw("EVAL \"" + PlantedBugs.ENDLESS_LOOP + "\" 1 other\r\n");
        group.sleep(ofMillis(100));

        run(admin, "FAILOVER");
        group.sleep(ofMillis(100));
        writers.forEach(client -> client.sendRaw("MULTI\r\nRPUSH jobs job\r\nEXEC\r\n"));
        assertFalse(writers.get(0).hasMore(1000));
        group.eventually(() -> group.hasLogged(primary, "still runs"));
        group.eventually(() -> admin.command("SCRIPT", "KILL").equals(OK));

        for (RespConnection client : writers) {
            assertEquals(List.of(OK, status("QUEUED")), List.of(client.read(), client.read()));
            assertEquals(1, client.read().asList().size());
        }
        poppers.forEach(
                client -> assertEquals(List.of("jobs", "job"), client.read().asTexts()));
        assertEquals(primary, group.primary());
    }

    /** The steps of a switch take about 30 ms here. */
    @ParameterizedTest
    @CsvSource({"true, 1", "true, 8", "true, 16", "true, 25", "false, 1", "false, 8", "false, 16", "false, 25"})
    void aNodeThatDiesInTheMiddleOfASwitchMakesNoRequestRunTwice(boolean isPrimaryKilled, int afterMs) {
        start(Mode.RAFT);
        List<LongSupplier> writers = new ArrayList<>();
        List<AtomicLong> acknowledged = new ArrayList<>();
        for (RespConnection client : atAllNodes("SELECT 1")) {
            String key = "count" + writers.size();
            AtomicLong last = new AtomicLong();
            AtomicBoolean isClosed = new AtomicBoolean();
            acknowledged.add(last);
            writers.add(repeat(step -> {
                try {
                    Reply reply = isClosed.get() ? null : client.command("INCR", key);
                    isClosed.set(reply == null || reply.isError());
                    assertTrue(isClosed.get() || reply.asLong() == last.incrementAndGet(), () -> "got " + reply);
                } catch (UncheckedIOException e) {
                    isClosed.set(true);
                }
            }));
        }
        group.sleep(ofMillis(100));

        run(local(group, primary), "FAILOVER");
        group.sleep(ofMillis(afterMs));
        (isPrimaryKilled ? primary : replica).kill();
        group.sleep(ofSeconds(8));

        writers.forEach(steps -> assertTrue(steps.getAsLong() > 0));
        RespConnection reader = run(group.connect(group.others().get(0)), "SELECT 1");
        for (int i = 0; i < writers.size(); i++) {
            long unanswered = reader.command("GET", "count" + i).asLong()
                    - acknowledged.get(i).get();
            assertTrue(unanswered == 0 || unanswered == 1, () -> unanswered + " requests without a reply have run");
        }
    }
}
