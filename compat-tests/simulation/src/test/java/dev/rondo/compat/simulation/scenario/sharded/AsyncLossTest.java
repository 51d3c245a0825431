package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.expect;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.run;
import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.network.Impairment;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.keyspace.KeySlot;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What mode async loses in a crash and in a split, and what it keeps. */
class AsyncLossTest {
    private static final Duration LAG = ofMillis(40);
    private static final int WRITES = 200;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    /** Each write is a transaction on two keys. The replica lags, and is read all the time. */
    @Test
    void replicasShowStatesThatWereAndACrashLosesOnlyTheLastWrites() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 2, "rebalance-slots 16384");
        Machine primary = cluster.primaryOf("{k}");
        Machine replica = cluster.others(primary).get(0);
        cluster.simulation().impair(List.of(primary), List.of(replica), Impairment.slow(LAG.toNanos()));
        RespConnection writer = cluster.connect(primary);
        RespConnection reader = cluster.connect(replica, Port.REPLICA);
        int seen = 0;
        for (int i = 0; i < WRITES; i++) {
            expect("OK QUEUED QUEUED [", writer, "MULTI; RPUSH {k}log " + i + "; INCR {k}count; EXEC");
            cluster.sleep(LAG.dividedBy(10));
            int writes = writesInState(reader);
            assertTrue(writes >= seen, "the replica has gone back");
            seen = writes;
        }

        primary.cutPower();
        cluster.eventually(
                () -> cluster.ask(replica, "SET", "{k}served", "again").equals(OK));

        int kept = writesInState(cluster.connect(replica));
        assertTrue(kept >= seen && kept >= WRITES - 20, kept + " writes are left");
    }

    /** Checks that the keys are as they were after some write, and returns how many writes that are. */
    private static int writesInState(RespConnection client) {
        run(client, "MULTI; LRANGE {k}log 0 -1; GET {k}count");
        List<Reply> state = client.command("EXEC").asList();
        int count = state.get(1).isNil() ? 0 : (int) state.get(1).asLong();
        assertEquals(
                IntStream.range(0, count).mapToObj(Integer::toString).toList(),
                state.get(0).asTexts());
        return count;
    }

    @Test
    void ofWhatBothSidesOfASplitWroteAndDeletedTheLastCounts() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 2, "rebalance-slots 16384");
        List<String> tags = cluster.nodes().stream()
                .map(node -> "{" + cluster.keyOf("", node) + "}")
                .toList();
        for (int place = 0; place < 2; place++) {
            String old = "MSET #deleted old #revived old #untouched old; RPUSH #list old; SELECT 1; SET #flushed old";
            run(cluster.connect(cluster.node(place)), old.replace("#", tags.get(place)));
        }
        cluster.sleep(LAG);
        Runnable heal = cluster.isolate(cluster.node(0));
        cluster.eventually(() -> cluster.nodes().stream()
                .allMatch(node -> cluster.figure(node, "cluster_slots_primary") == KeySlot.SLOTS));

        // The former primary of one tag writes first, and that of the other one writes last.
        BiConsumer<Machine, String> write = (node, commands) -> {
            cluster.sleep(LAG);
            tags.forEach(tag -> run(cluster.connect(node), commands.replace("#", tag)));
        };
        write.accept(cluster.node(0), "MSET #deleted early #onlyEarly early; DEL #revived; RPUSH #list early");
        write.accept(cluster.node(1), "DEL #deleted; MSET #revived late #onlyLate late; RPUSH #list late");
        write.accept(cluster.node(1), "SELECT 1; FLUSHDB");
        write.accept(cluster.node(0), "SELECT 1; SET #afterFlush last");
        heal.run();
        cluster.awaitWhole();

        String reads = "MGET #deleted #revived #untouched #onlyEarly #onlyLate; LRANGE #list 0 -1"
                + "; SELECT 1; MGET #flushed #afterFlush";
        for (Machine node : cluster.nodes()) {
            for (String tag : tags) {
                assertEquals(
                        "[null, late, old, early, late] [old, late] OK [null, last]",
                        run(cluster.connect(node, Port.REPLICA), reads.replace("#", tag)));
            }
        }
    }
}
