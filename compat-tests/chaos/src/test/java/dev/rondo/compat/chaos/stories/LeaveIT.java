package dev.rondo.compat.chaos.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is told to stop hands over first, never waits for nobody, and ends with exit code 0. */
class LeaveIT {
    /** Far less than leave-timeout, also on a slow machine. */
    private static final Duration AT_ONCE = Duration.ofSeconds(15);

    @Test
    void aNodeWithoutPeersLeavesAtOnce() {
        try (ServerProcess plain = RondoNodes.plain();
                ServerProcess alone = RondoNodes.clusterOfOne()) {
            plain.terminate();
            alone.terminate();
            assertEquals(0, plain.awaitExit(AT_ONCE));
            assertEquals(0, alone.awaitExit(AT_ONCE));
        }
    }

    @Test
    void eachSignalStopsAServerWithItsOwnOptions() {
        List<String> commandLine = new ArrayList<>(List.of("env", "--default-signal=INT")); // background jobs ignore it
        commandLine.addAll(RondoNodes.commandLine());
        try (ServerProcess server =
                RondoNodes.plainOf(commandLine, "--shutdown-on-sigint", "save", "--shutdown-on-sigterm", "nosave")) {
            server.ask("SET", "key", "saved");
            server.signal("INT");
            assertEquals(0, server.awaitExit(AT_ONCE));

            server.restart();
            assertEquals(Reply.status("OK"), server.ask("CONFIG", "SET", "save", "3600 1"));
            assertEquals("saved", server.ask("SET", "key", "not saved", "GET").asText());
            assertEquals(0, server.stop());

            assertEquals("saved", server.restart().ask("GET", "key").asText());
        }
    }

    @Test
    void nodesThatAreAllToldToStopDoNotWaitForOneAnother() {
        try (RondoCluster cluster = RondoCluster.start(3)) {
            cluster.nodes().forEach(ServerProcess::terminate);
            for (ServerProcess node : cluster.nodes()) {
                assertEquals(0, node.awaitExit(AT_ONCE));
            }
        }
    }

    @Test
    void theLastTwoNodesLeaveOneAfterTheOtherAndNothingIsLostBeforeTheEnd() {
        try (RondoCluster cluster = RondoCluster.start(3)) {
            for (int i = 0; i < 100; i++) {
                cluster.primaryOf("key" + i).ask("SET", "key" + i, "value" + i);
            }
            assertEquals(0, cluster.node(0).stop());
            assertEquals(0, cluster.node(1).stop());
            ServerProcess last = cluster.node(2);
            for (int i = 0; i < 100; i++) {
                assertEquals("value" + i, last.ask("GET", "key" + i).asText());
            }
            last.terminate();
            assertEquals(0, last.awaitExit(AT_ONCE));
        }
    }

    @Test
    void aNodeThatCannotHandOverLeavesWhenItsTimeIsOverAndShutdownNowEndsTheWait() {
        try (RondoCluster cluster = RondoCluster.start(3, "--leave-timeout", "600")) {
            ServerProcess leaver = cluster.node(0);
            RespConnection impatient = leaver.connect();
            cluster.node(1).pause(); // what it has to take stays here until the others have noticed
            leaver.terminate();
            Awaitility.await()
                    .atMost(AT_ONCE)
                    .until(() -> impatient.command("INFO", "cluster").asText().contains("cluster_stopping:1"));
            leaver.terminate(); // a second signal changes nothing
            assertEquals(Reply.status("PONG"), impatient.command("PING"));
            impatient.queue(List.of("SHUTDOWN", "NOW"));
            impatient.flush();
            assertEquals(0, leaver.awaitExit(AT_ONCE));
            impatient.close();
        }
    }

    /** Otherwise a node with more data than it can copy within leave-timeout would end as if it had crashed. */
    @Test
    void aLeavingNodeHandsOverItsSlotsWithoutWaitingForCopies() {
        try (RondoCluster cluster = RondoCluster.start(3, "--leave-timeout", "600", "--away-timeout", "0")) {
            ServerProcess leaver = cluster.primaryOf("key");
            for (ServerProcess node : cluster.nodes()) {
                assertEquals(Reply.status("OK"), node.ask("CONFIG", "SET", "copy-rate", "1"));
            }
            leaver.ask("SET", "key", "value");
            for (int i = 0; i < 100; i++) {
                cluster.primaryOf("key" + i).ask("SET", "key" + i, "x".repeat(1000));
            }
            leaver.terminate();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> leaver.ask("INFO", "cluster").asText().contains("cluster_slots_primary:0\r"));
            // The slot table names the new primary only after the handover.
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .pollDelay(Duration.ZERO)
                    .until(() -> cluster.primaryOf("key") != leaver);
            assertEquals("value", cluster.primaryOf("key").ask("GET", "key").asText());
            try (RespConnection impatient = leaver.connect()) {
                impatient.queue(List.of("SHUTDOWN", "NOW"));
                impatient.flush();
                assertEquals(0, leaver.awaitExit(AT_ONCE));
            }
            assertTrue(leaver.output().contains("leave now: 0 slots are still served here"), leaver.tail());
        }
    }

    @Test
    void leaveTimeoutZeroLeavesAtOnce() {
        try (RondoCluster cluster = RondoCluster.start(3, "--leave-timeout", "0")) {
            ServerProcess leaver = cluster.node(0);
            assertEquals(0, leaver.stop());
            assertFalse(leaver.output().contains("slots to hand over"), leaver.tail());
            cluster.awaitServed();
        }
    }

    @Test
    void aNodeThatIsStoppedWhileItStartsEndsAndLeavesNoTrace() {
        try (RondoCluster cluster = RondoCluster.start(3, "--away-timeout", "0")) {
            for (int delayMs = 100; delayMs <= 1300; delayMs += 300) {
                ServerProcess starting = cluster.addNode();
                LockSupport.parkNanos(delayMs * 1_000_000L); // one moment of the start after the other
                starting.terminate();
                starting.awaitExit(Duration.ofSeconds(60)); // 143 until the JVM has come to the node itself
                cluster.awaitOk();
            }
        }
    }

    @Test
    void shutdownHandsOverFirstAndTheNodeReturnsAsTheManualSays(@TempDir Path folder) throws IOException {
        try (RondoCluster cluster = RondoCluster.start(3)) {
            ServerProcess node = cluster.node(1);
            List<List<ServerProcess>> before = cluster.owners();
            ManualPage page = new ManualPage("operating/restarts.md", folder)
                    .replacing("-h 10.0.0.1", "-p " + cluster.node(0).port())
                    .replacing("-h 10.0.0.2", "-p " + node.port());

            assertEquals("OK", page.run("Give a node more time").strip());
            page.run("Restart a node");
            assertEquals(0, node.awaitExit(Duration.ofSeconds(60)));
            assertTrue(node.output().contains("Everything is handed over"), node.tail());
            cluster.restart(node);

            assertEquals(before, cluster.awaitOk().owners());
            assertTrue(page.run("What a returning node fetches").contains("sync_sent_bytes:"));
        }
    }

    @Test
    void aStoppingNodeAnnouncesWhereItsSlotsGo() {
        try (RondoCluster cluster = RondoCluster.start(3)) {
            ServerProcess leaver = cluster.primaryOf("key");
            try (RespConnection listener = leaver.connect()) {
                listener.command("HELLO", "3");
                assertEquals(Reply.status("OK"), listener.command("CLIENT", "MAINT_NOTIFICATIONS", "ON"));
                assertEquals(0, leaver.stop());
                cluster.awaitServed();
                assertMovesAreAnnounced(listener, leaver, cluster.primaryOf("key"));
            }
        }
    }

    /** Reads notices until every slot that was announced has moved. The slot of "key" is one of them. */
    private static void assertMovesAreAnnounced(RespConnection listener, ServerProcess from, ServerProcess newPrimary) {
        int slot = (int) newPrimary.ask("CLUSTER", "KEYSLOT", "key").asLong();
        BitSet announced = new BitSet();
        BitSet moved = new BitSet();
        while (!moved.get(slot) || !moved.equals(announced)) {
            List<Reply> notice = listener.read().asList();
            if (notice.get(0).asText().equals("SMIGRATING")) {
                announced.or(slots(notice.get(2)));
                continue;
            }
            assertEquals("SMIGRATED", notice.get(0).asText());
            for (Reply move : notice.get(2).asList()) {
                BitSet slots = slots(move.asList().get(2));
                moved.or(slots);
                assertEquals("127.0.0.1:" + from.port(), move.asList().get(0).asText());
                if (slots.get(slot)) {
                    assertEquals(
                            "127.0.0.1:" + newPrimary.port(),
                            move.asList().get(1).asText());
                }
            }
        }
    }

    private static BitSet slots(Reply ranges) {
        BitSet slots = new BitSet();
        for (String range : ranges.asText().split(",")) {
            String[] ends = range.split("-");
            slots.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
        }
        return slots;
    }

    @Test
    void clusterLeaveNamesWhomItDoesNotKnow() {
        try (ServerProcess alone = RondoNodes.clusterOfOne();
                ServerProcess plain = RondoNodes.plain()) {
            assertEquals(
                    "ERR Unknown node 127.0.0.1:1",
                    alone.ask("CLUSTER", "LEAVE", "127.0.0.1:1").asText());
            assertEquals(
                    "ERR This instance has cluster support disabled",
                    plain.ask("CLUSTER", "LEAVE").asText());
            String self = "127.0.0.1:" + alone.port();
            assertEquals(Reply.status("OK"), alone.ask("CLUSTER", "LEAVE", self, "FORCE"));
            assertEquals(0, alone.awaitExit(AT_ONCE));
        }
    }
}
