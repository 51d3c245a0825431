package dev.rondo.compat.simulation.scenario.raft;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.isError;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.simulation.scenario.replay.PlantedBugs;
import dev.rondo.compat.testkit.resp.RespConnection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A script prevents the checkpoints of a Raft group, while a client writes to another slot of the group. */
class FullLogTest {
    /** Two keys in different slots of one group. */
    private static final String KEPT = "t";

    private static final String WRITTEN = "key322";
    private static final int CHECKPOINT_LOG_BYTES = 64 << 10;
    private static final String FULL = "TRYAGAIN The Raft log of this slot is full";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void theGroupRefusesWritesUntilTheScriptEnds() {
        scenario.simulation().limit("checkpoint-log-bytes", CHECKPOINT_LOG_BYTES);
        Cluster cluster = PlantedBugs.start(
                scenario, Form.SHARDED, Mode.RAFT, 1, "cross-slot-transactions yes", "busy-reply-threshold 100");
        RespConnection client = cluster.connect(cluster.node(0));
        String delete = "return redis.call('DEL', KEYS[1])";
        client.command("EVAL", delete, "1", WRITTEN); // a known script does not need the thread of the endless one
        cluster.connect(cluster.node(0)).sendRaw("EVAL_RO \"" + PlantedBugs.ENDLESS_LOOP + "\" 1 " + KEPT + "\r\n");
        cluster.eventually(() -> isError(client.command("GET", KEPT), "BUSY"));

        String value = "x".repeat(CHECKPOINT_LOG_BYTES / 2);
        cluster.eventually(ofSeconds(2), () -> isError(client.command("SET", WRITTEN, value), FULL));
        assertError(FULL, client.command("EVAL", delete, "1", WRITTEN));
        assertError(FULL, client.command("MSET", "other", "1", WRITTEN, "1"));
        assertError(FULL, client.command("MSET", WRITTEN, "1", "other", "1"));
        assertEquals(integer(value.length()), client.command("STRLEN", WRITTEN));
        assertEquals(OK, client.command("SET", "other", "1"));
        assertTrue(cluster.figure(cluster.node(0), "raft_refused_log_full") > 0);

        assertEquals(OK, client.command("SCRIPT", "KILL"));
        cluster.eventually(() -> client.command("SET", WRITTEN, "1").equals(OK));
    }
}
