package dev.rondo.compat.simulation.scenario.stories;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.isError;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static dev.rondo.compat.testkit.resp.Reply.status;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node that stood still learns whether it was replaced before it serves anybody, and fetches what it has missed. */
class FreezeTest {

    private static final int TAGS = 20;
    private static final int KEYS_PER_TAG = 400;
    private static final int CHANGED_PER_TAG = 6;
    private static final int VALUE_BYTES = 100;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void whatClientsOfAStoppedPrimaryWereToldIsThereAfterwards() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3);
        List<Machine> owners = cluster.ownersOf("{k}");
        StubbornWriter writer = new StubbornWriter(cluster, owners.get(0), "{k}");

        Runnable resume = owners.get(0).pause();
        cluster.eventually(
                ofSeconds(4),
                () -> cluster.ask(owners.get(1), "SET", "{k}heir", "here").equals(OK));
        resume.run();
        writer.awaitRefusal();
        cluster.awaitWhole();

        writer.assertAllCopiesHaveWhatWasAcknowledged();
        assertEquals(bulk("here"), cluster.route("GET", "{k}heir"));
    }

    /** The standstill is longer than the lease, and shorter than failure detection. A cluster of one asks nobody. */
    @ParameterizedTest
    @CsvSource({"3, 1500", "1, 10000"})
    void aShortStandstillOnlyDelaysTheAnswers(int nodes, int standstillMs) {
        Cluster cluster = scenario.sharded(Mode.ASYNC, nodes);
        Machine node = cluster.primaryOf("key");
        RespConnection client = cluster.connect(node);

        Runnable resume = node.pause();
        client.sendRaw("SET key 1\r\n");
        cluster.sleep(ofMillis(standstillMs));
        resume.run();

        assertEquals(OK, client.read());
        assertEquals(bulk("1"), client.command("GET", "key"));
        cluster.awaitWhole();
        assertFalse(cluster.hasLogged(node, "this node was replaced"));
    }

    @Test
    void aNodeThatHungFetchesOnlyWhatDiffers() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3);
        Map<String, String> data = new HashMap<>();
        IntStream.range(0, TAGS).forEach(tag -> write(cluster, tag, KEYS_PER_TAG, data));
        cluster.assertEqualCopies();
        Machine away = cluster.node(2);
        List<Machine> others = cluster.others(away);
        long sentBefore = cluster.figure(away, "sync_sent_bytes");
        long equalBefore = cluster.figure(away, "sync_equal_bytes");

        Runnable resume = away.pause();
        cluster.eventually(() -> sum(cluster, others, "cluster_slots_primary") == 16_384);
        for (int tag = 0; tag < TAGS; tag++) {
            write(cluster, tag, CHANGED_PER_TAG, data);
            assertEquals(integer(1), cluster.route("DEL", key(tag, KEYS_PER_TAG - 1)));
            data.remove(key(tag, KEYS_PER_TAG - 1));
        }
        sentBefore += sum(cluster, others, "sync_sent_bytes");
        equalBefore += sum(cluster, others, "sync_equal_bytes");
        resume.run();
        cluster.awaitWhole();

        // Of each tag that the node owns, it needs the buckets with changes: about an eighth of all.
        long size = (long) TAGS * KEYS_PER_TAG * VALUE_BYTES;
        long sent = sum(cluster, cluster.nodes(), "sync_sent_bytes") - sentBefore;
        long equal = sum(cluster, cluster.nodes(), "sync_equal_bytes") - equalBefore;
        assertTrue(sent > 0 && sent < size / 4, sent + " bytes sent, of " + size);
        assertTrue(equal > size / 4, equal + " bytes found equal, of " + size);
        IntStream.range(0, TAGS).forEach(tag -> assertHolds(cluster, tag, data));
        cluster.assertEqualCopies();
    }

    @Test
    void aSlotWithoutAnyOwnerAliveIsDownAndNeverSilentlyEmpty() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3);
        assertEquals(OK, cluster.route("SET", "hello", "world"));

        cluster.ownersOf("hello").forEach(Machine::kill);

        RespConnection survivor = cluster.connect(cluster.others().get(0));
        cluster.always(ofSeconds(5), () -> isError(survivor.command("GET", "hello"), "(MOVED|CLUSTERDOWN) "));
        assertError("CLUSTERDOWN ", survivor.command("GET", "hello"));
        assertError("CLUSTERDOWN ", survivor.command("SET", "hello", "again"));
        assertEquals(status("PONG"), survivor.command("PING"));
    }

    private static String key(int tag, int i) {
        return "{" + tag + "}:" + i;
    }

    /** Writes new values to the first keys of a tag. */
    private void write(Cluster cluster, int tag, int keys, Map<String, String> data) {
        List<String> command = new ArrayList<>(List.of("MSET"));
        byte[] value = new byte[VALUE_BYTES / 2];
        for (int i = 0; i < keys; i++) {
            random.nextBytes(value);
            data.put(key(tag, i), HexFormat.of().formatHex(value));
            command.addAll(List.of(key(tag, i), data.get(key(tag, i))));
        }
        assertEquals(OK, cluster.route(command.toArray(String[]::new)));
    }

    private static void assertHolds(Cluster cluster, int tag, Map<String, String> data) {
        List<String> keys =
                IntStream.range(0, KEYS_PER_TAG).mapToObj(i -> key(tag, i)).toList();
        Reply values =
                cluster.route(Stream.concat(Stream.of("MGET"), keys.stream()).toArray(String[]::new));
        assertEquals(
                keys.stream().map(data::get).toList(),
                values.asList().stream().map(Reply::text).toList());
    }

    private static long sum(Cluster cluster, List<Machine> nodes, String field) {
        return nodes.stream().mapToLong(node -> cluster.figure(node, field)).sum();
    }
}
