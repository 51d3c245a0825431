package dev.rondo.compat.simulation.scenario.replay;

import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.consensus.placement.SlotGroups;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Writes that are hard to replay, and the gates before writes, with each mechanism that carries effects. */
class AwkwardWritesTest {

    private static final String DATABASES = "cluster-databases 2";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @ParameterizedTest
    @EnumSource(names = {"SINGLE", "SHARDED"})
    void anAofReplaysThem(Form form) {
        Cluster cluster = scenario.start(form, Mode.ASYNC, 1, "appendonly yes", DATABASES);
        RespConnection client = cluster.connect(cluster.node(0));
        List<Reply> written = write(cluster, cluster.node(0));
        checkGates(client);
        Replays.run(client, "CONFIG SET min-replicas-to-write 0");

        assertEquals(written, contents(Replays.restart(cluster)));
        assertEquals(0, cluster.figure(cluster.node(0), "aof_last_load_keys_lost"));
    }

    @ParameterizedTest
    @CsvSource({"SHARDED, ASYNC", "SHARDED, RAFT", "REPLICATED, ASYNC"})
    void aReplicaReplaysThem(Form form, Mode mode) {
        Cluster cluster = scenario.start(form, mode, 2, DATABASES);
        if (mode == Mode.RAFT) { // until then, groups change their leaders
            cluster.eventually(() -> cluster.nodes().stream()
                    .allMatch(node -> cluster.figure(node, "raft_groups_led") == SlotGroups.GROUPS / 2));
        }
        Machine primary = cluster.primaryOf("{t}");

        List<Reply> written = write(cluster, primary);

        RespConnection reader = cluster.connect(cluster.others(primary).get(0), Port.REPLICA);
        cluster.eventually(ofSeconds(1), () -> written.equals(contents(reader)));
        checkGates(cluster.connect(primary));
        cluster.nodes().forEach(node -> assertFalse(cluster.hasLogged(node, " fails")));
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void recoverReplaysThem(Form form) throws IOException {
        Cluster cluster = scenario.start(form, Mode.RAFT, 1, DATABASES);
        Machine node = cluster.node(0);
        List<Reply> written = write(cluster, node);
        node.kill();

        Replays.Recovered recovered = Replays.recover(scenario, node);

        assertEquals(List.of(), recovered.damagedKeys());
        assertEquals(written, contents(recovered.client()));
    }

    /** Returns the {@link #contents} afterwards. */
    private static List<Reply> write(Cluster cluster, Machine primary) {
        RespConnection client = cluster.connect(primary);
        RespConnection user = cluster.connect(primary);
        String fields = IntStream.range(0, 300).mapToObj(i -> " f" + i + " v").collect(Collectors.joining());
        Replays.run(client, "DEBUG SET-ACTIVE-EXPIRE 0; HSETEX {t}h PX 1 FIELDS 300" + fields);
        cluster.sleep(ofMillis(3));
        Replays.run(client, "RENAME {t}h {t}renamed");

        Replays.run(client, "XADD {t}s 1-1 f v; XSETID {t}s 1-1 ENTRIESADDED 9223372036854775807");
        Replays.run(client, "XGROUP CREATE {t}s g $; XADD {t}s 2-1 f v; XREADGROUP GROUP g c NOACK STREAMS {t}s >");

        Replays.run(client, "ACL SETUSER alice on nopass ~* +@all db=0,1");
        Replays.run(user, "AUTH alice any; SET {t}k text; MULTI; SELECT 1; RPUSH {t}k x");
        Replays.run(client, "ACL SETUSER alice db=0");
        assertError("WRONGTYPE", user.command("EXEC").asList().get(1));
        Replays.run(user, "APPEND {t}k s");
        if (cluster.nodes().size() > 1) {
            assertEquals(integer(1), user.command("WAIT", "1", "0"));
        }
        return contents(client);
    }

    private static void checkGates(RespConnection client) {
        Replays.run(client, "CLIENT PAUSE 600000 WRITE");
        String script = "#!lua flags=no-writes\nreturn redis.call('GET', KEYS[1])";
        assertEquals(bulk("texts"), client.command("EVAL", script, "1", "{t}k"));

        Replays.run(client, "CLIENT UNPAUSE; CONFIG SET min-replicas-to-write 2");
        assertError("NOREPLICAS", client.command("FLUSHALL"));
        assertEquals(bulk("texts"), client.command("GET", "{t}k"));
    }

    private static List<Reply> contents(RespConnection client) {
        return Stream.of("HGETALL {t}renamed", "XINFO GROUPS {t}s", "GET {t}k")
                .map(command -> client.command(words(command)))
                .toList();
    }
}
