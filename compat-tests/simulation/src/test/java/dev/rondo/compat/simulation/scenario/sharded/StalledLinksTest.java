package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.isError;
import static dev.rondo.compat.simulation.scenario.Cluster.slotOf;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.run;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.send;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.text;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Conditions;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.network.Impairment;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The links between three nodes lose large packets, or are slow. Heartbeats still pass. */
class StalledLinksTest {
    private static final int PASSING_BYTES = 16_000;
    private static final String LARGE = "x".repeat(100_000);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    /** Small socket buffers turn the delay of a link into a limit of its speed. */
    @RegisterExtension
    final Scenario smallBuffers = new Scenario(new Conditions(200_000, 32 << 10, 0, 1_000_000, false));

    private Cluster cluster;

    /** Returns the primary of the key. */
    private Machine start(Form form, Mode mode, String... directives) {
        cluster = scenario.start(form, mode, 3, directives);
        cluster.eventually(() -> statusOf(cluster.node(0), "/safe") == 200);
        return cluster.primaryOf("key");
    }

    private Runnable narrow(Machine from, List<Machine> to, int maxBytes) {
        return cluster.simulation().impair(List.of(from), to, new Impairment(maxBytes, 0));
    }

    private int statusOf(Machine node, String path) {
        return cluster.page(node, path).status();
    }

    private void awaitPage(Machine node, String path, String words) {
        cluster.eventually(() -> cluster.page(node, path).body().contains(words));
    }

    private void awaitHealed(Machine node) {
        cluster.eventually(() -> statusOf(node, "/ready") == 200 && statusOf(node, "/safe") == 200);
    }

    /** Whether the node itself says that it is the primary of the key. */
    private boolean leads(Machine node) {
        Reply slots = cluster.askLocally(node, "CLUSTER", "SLOTS");
        return slots.isError()
                ? text(cluster.askLocally(node, "ROLE")).startsWith("[master")
                : slots.asList().stream()
                        .map(Reply::asList)
                        .filter(range -> range.get(0).asLong() <= slotOf("key")
                                && slotOf("key") <= range.get(1).asLong())
                        .anyMatch(range ->
                                text(range.get(2)).startsWith("[" + node.host().name() + ","));
    }

    /** Returns the new primary. */
    private Machine assertIsReplaced(Machine old, String value) {
        List<Machine> others = cluster.others(old);
        cluster.eventually(() -> others.stream().anyMatch(this::leads));
        Machine next = others.stream().filter(this::leads).findFirst().orElseThrow();
        assertEquals(OK, cluster.ask(next, "SET", "key", value));
        assertEquals(integer(1), cluster.ask(next, "EXISTS", "key"));
        assertEquals(503, statusOf(next, "/safe"));
        return next;
    }

    @Test
    void aPrimaryThatWasCutOffDoesNotBlameItsLargeMessages() {
        Machine old = start(Form.REPLICATED, Mode.ASYNC);
        Runnable heal = cluster.isolate(old);
        send(cluster.connect(old), "SET key " + LARGE);
        cluster.sleep(Duration.ofSeconds(8));
        Runnable speedUp = cluster.simulation()
                .impair(
                        List.of(old),
                        cluster.nodes(),
                        Impairment.slow(Duration.ofMillis(200).toNanos()));

        heal.run();

        cluster.always(
                Duration.ofSeconds(10),
                () -> !cluster.page(old, "/ready").body().contains("large messages"));
        speedUp.run();
        awaitHealed(old);
    }

    @Test
    void aPrimaryThatCannotReplicateGivesWayAndIsNotReady() {
        Machine old = start(Form.REPLICATED, Mode.RAFT);
        narrow(old, cluster.nodes(), PASSING_BYTES);

        send(cluster.connect(old), "SET key " + LARGE);
        RespConnection reader = cluster.connect(old, Port.REPLICA);
        cluster.eventually(() -> run(reader, "INFO keyspace").contains("keys=1"));
        assertNotEquals("1", run(reader, "EXISTS key"), "this write is never committed");

        Machine next = assertIsReplaced(old, LARGE);
        awaitPage(old, "/ready", "large messages");
        assertEquals("Ready.", cluster.page(next, "/ready").body());
        cluster.eventually(() -> statusOf(old, "/stoppable") == 200);
        assertEquals(503, statusOf(next, "/stoppable"));
    }

    /** A value of 20 KB shares the connection of the heartbeats, and one of 100 KB has another one. */
    @ParameterizedTest
    @CsvSource({
        "REPLICATED, ASYNC, 1400, 100000",
        "REPLICATED, REPLICA, 1400, 100000",
        "REPLICATED, RAFT, 1400, 2000",
        "SHARDED, RAFT, 1400, 2000",
        "SHARDED, RAFT, 16000, 20000",
        "SHARDED, RAFT, 16000, 100000"
    })
    @Tag("slow")
    void itDoesNotLeadAgainWhileTheFaultLasts(Form form, Mode mode, int maxBytes, int valueBytes) {
        Machine old = start(form, mode);
        String value = "x".repeat(valueBytes);
        Runnable heal = narrow(old, cluster.nodes(), maxBytes);

        cluster.ask(old, "SET", "key", value);
        assertIsReplaced(old, value);
        assertFalse(cluster.simulation().await(ofSeconds(12), ofMillis(250), () -> leads(old)));

        heal.run();
        awaitHealed(old);
    }

    @Test
    void noNodeIsReadyIfNobodyCanTakeOver() {
        Machine primary = start(Form.REPLICATED, Mode.ASYNC);
        cluster.others(primary).get(0).kill();
        narrow(primary, cluster.nodes(), PASSING_BYTES);

        cluster.ask(primary, "SET", "key", LARGE);

        for (Machine node : cluster.others()) {
            awaitPage(node, "/ready", "reach no majority");
            assertError("NOREPLICAS", cluster.ask(node, "SET", "key", "small"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void aLargeEntryOnSlowLinksIsNoReasonToGiveWay(Form form) {
        cluster = smallBuffers.start(form, Mode.RAFT, 3, "commit-timeout 120000");
        Machine primary = cluster.primaryOf("key");
        cluster.simulation()
                .impair(
                        cluster.nodes(),
                        cluster.nodes(),
                        Impairment.slow(ofMillis(60).toNanos()));
        Duration start = cluster.simulation().now();

        assertEquals(OK, cluster.ask(primary, "SET", "key", "x".repeat(14 << 20)));

        Duration taken = cluster.simulation().now().minus(start);
        assertTrue(taken.toSeconds() >= 15, "the links are too fast: " + taken);
        assertEquals(OK, cluster.ask(primary, "SET", "key", LARGE));
        Duration next = cluster.simulation().now().minus(start).minus(taken);
        assertTrue(next.toSeconds() < 5, "copies of the large entry have filled the links: " + next);
        assertEquals(0, cluster.figure(primary, "raft_leaderships_blocked"));
    }

    /** Small entries take another connection. If they overtook the large ones, all of those would be sent again. */
    @Test
    void aReplicaCatchesUpOverASlowLinkWhileSmallWritesGoOn() {
        cluster = smallBuffers.start(Form.REPLICATED, Mode.ASYNC, 3);
        Machine primary = cluster.primary();
        Machine behind = cluster.others(primary).get(0);
        RespConnection client = cluster.connect(primary);
        cluster.simulation()
                .impair(
                        List.of(primary),
                        List.of(behind),
                        Impairment.slow(ofMillis(20).toNanos()));

        for (int i = 0; i < 30; i++) {
            assertEquals(OK, client.command("SET", "key" + i, LARGE));
        }
        for (int i = 0; i < 1000; i++) {
            assertEquals(OK, client.command("SET", "small", "" + i));
            if (i % 50 == 0) { // a fraction of what the link can carry
                assertEquals(OK, client.command("SET", "key", LARGE));
            }
            cluster.sleep(ofMillis(5));
        }

        cluster.eventually(
                ofSeconds(1),
                () -> run(cluster.connect(behind, Port.REPLICA), "GET small").equals("999"));
    }

    @Test
    void withStreamsThePrimaryGoesOnServingButIsNotSafe() {
        Machine primary = start(Form.SHARDED, Mode.ASYNC, "rebalance-slots 16384");
        narrow(primary, cluster.nodes(), PASSING_BYTES);

        assertEquals(OK, cluster.ask(primary, "SET", "key", LARGE));

        cluster.sleep(ofSeconds(4));
        cluster.eventually(ofSeconds(4), () -> statusOf(primary, "/safe") == 503);
        awaitPage(primary, "/safe", "would lose their last copy");
        assertEquals(503, statusOf(primary, "/stoppable"));
        assertEquals(200, statusOf(primary, "/ready"));
        assertEquals(OK, cluster.ask(primary, "SET", "key", "small"));
        assertEquals(OK, cluster.ask(primary, "CONFIG", "SET", "min-replicas-to-write", "1"));
        assertError("NOREPLICAS", cluster.ask(primary, "SET", "key", "small"));
    }

    @Test
    void aLaggingVoterOfAShardDoesNotCountForMinReplicas() {
        Machine primary = start(Form.SHARDED, Mode.RAFT, "min-replicas-to-write 2");
        Runnable heal = narrow(primary, cluster.others(primary).subList(0, 1), PASSING_BYTES);

        assertEquals(OK, cluster.ask(primary, "SET", "key", LARGE));
        cluster.eventually(() -> isError(cluster.ask(primary, "SET", "key", "small"), "NOREPLICAS"));
        assertEquals(503, statusOf(primary, "/safe"));

        heal.run();
        awaitHealed(primary);
        assertEquals(OK, cluster.ask(primary, "SET", "key", "small"));
    }
}
