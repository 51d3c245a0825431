package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.isError;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.expect;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a client reads after READONLY. */
class CopyReadsTest {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void anIncompleteCopyIsNotRead() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 1, "copy-rate 1kb", "rebalance-slots 16384");
        RespConnection writer = cluster.connect(cluster.node(0));
        IntStream.range(0, 200).forEach(i -> assertEquals(OK, writer.command("SET", "{k}" + i, "x".repeat(10_000))));
        Machine replica = cluster.join();
        cluster.eventually(replica::hasStarted);
        RespConnection reader = cluster.connect(replica, Port.REPLICA);

        cluster.always(ofSeconds(3), () -> isError(reader.command("EXISTS", "{k}0"), "MOVED"));

        expect("OK", writer, "CONFIG SET copy-rate 0");
        cluster.eventually(() -> !reader.command("EXISTS", "{k}0").isError());
        expect("2", reader, "EXISTS {k}0 {k}199");
    }

    @Test
    void inModeRaftACopyDoesNotShowAWriteWithoutAMajority() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 2);
        Machine leader = cluster.primaryOf("k");
        RespConnection reader = cluster.connect(leader, Port.REPLICA);
        cluster.isolate(leader);

        assertError("NOQUORUM", cluster.ask(leader, "SET", "k", "uncommitted"));

        assertNotEquals(bulk("uncommitted"), reader.command("GET", "k"));
    }
}
