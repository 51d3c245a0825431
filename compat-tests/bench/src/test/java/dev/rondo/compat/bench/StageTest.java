package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StageTest {
    private static final String LOOP = "io/netty/channel/SingleThreadIoEventLoop.run";
    private static final String GATE = "dev/rondo/server/dispatch/Dispatcher.request";
    private static final String SLOT = "dev/rondo/server/keyspace/Slot.find";
    private static final String REPLICA = "dev/rondo/server/replication/ReplicationReceiver.received";
    private static final String BUS = "org/jgroups/JChannel.up";

    @Test
    void theInnermostStageOfARequestCounts() {
        assertEquals(Stage.GATES, Stage.of(List.of("[client-1]", LOOP, GATE, "java/lang/System.nanoTime")));
        assertEquals(Stage.SLOT, Stage.of(List.of("[client-1]", LOOP, GATE, SLOT)));
    }

    @Test
    void theWorkOfAReplicaIsReplication() {
        assertEquals(Stage.REPLICATION, Stage.of(List.of("[jgroups-1]", BUS, REPLICA, GATE, SLOT)));
        assertEquals(Stage.BUS, Stage.of(List.of("[jgroups-1]", BUS, REPLICA, BUS)));
    }

    @Test
    void linesOfOneStageAreAdded() {
        Map<Stage, Long> sums = new EnumMap<>(Stage.class);
        Profiler.add("[C2 CompilerThre tid=5];Compile::Optimize 30", sums);
        Profiler.add("[C1 CompilerThre tid=6];Compilation::compile_method 12", sums);
        Profiler.add("[unknown tid=7];start_thread 1", sums);
        assertEquals(Map.of(Stage.COMPILER, 42L, Stage.OTHER, 1L), sums);
    }

    @Test
    void aReplyThatBypassesNettysQueueIsAWrite() {
        assertEquals(Stage.WRITE, Stage.of(List.of("[client-1]", LOOP, "dev/rondo/server/net/ClientOutput.flush")));
    }
}
