package dev.rondo.compat.chaos.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signals and the commands of the manual stop a process. It hands over first, and ends with exit code 0. */
class LeaveIT {
    /** Far less than leave-timeout, also on a slow machine. */
    private static final Duration AT_ONCE = Duration.ofSeconds(15);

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
    void aSecondSignalChangesNothingAndShutdownNowEndsTheWait() {
        try (RondoCluster cluster = RondoCluster.start(3, "--leave-timeout", "600")) {
            ServerProcess leaver = cluster.node(0);
            RespConnection impatient = leaver.connect();
            cluster.node(1).pause(); // what it has to take stays here until the others have noticed
            leaver.terminate();
            Awaitility.await()
                    .atMost(AT_ONCE)
                    .until(() -> impatient.command("INFO", "cluster").asText().contains("cluster_stopping:1"));
            leaver.terminate();
            assertEquals(Reply.status("PONG"), impatient.command("PING"));
            impatient.queue(List.of("SHUTDOWN", "NOW"));
            impatient.flush();
            assertEquals(0, leaver.awaitExit(AT_ONCE));
            impatient.close();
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
}
