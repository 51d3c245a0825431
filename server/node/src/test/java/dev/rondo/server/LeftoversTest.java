package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StartException;
import dev.rondo.server.net.Connection;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What is answered, or has gone, leaves nothing behind in the node. */
@Tag("slow")
class LeftoversTest {
    private static final int MANY = 300;
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    /** The threads of JGroups have the name of the cluster between commas. */
    private static final String NODE_THREADS =
            "slot-sync|cluster-retry|stream-to.*|data-.*|pulse|housekeeping|reports|raft|rondo-bus-.*|.*,rondo,.*";

    /** How many objects, that somebody still refers to, are of a class whose name contains a word. */
    private static int living(String word) {
        try {
            String histogram = (String) ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
            return histogram
                    .lines()
                    .map(line -> line.trim().split("\\s+"))
                    .filter(columns -> columns.length >= 4 && columns[3].contains(word))
                    .mapToInt(columns -> Integer.parseInt(columns[1]))
                    .sum();
        } catch (JMException e) {
            throw new IllegalStateException(e);
        }
    }

    private static int paused(WireClient client) {
        String info = (String) client.call("INFO", "clients");
        return info.lines()
                .filter(line -> line.startsWith("paused_requests:"))
                .mapToInt(line -> Integer.parseInt(line.substring(line.indexOf(':') + 1)))
                .sum();
    }

    @Test
    void anAnsweredWaitLeavesNoTimer() {
        try (PlainNode node = new PlainNode()) {
            WireClient waiting = node.connect();
            WireClient other = node.connect();
            String id = waiting.call("CLIENT", "ID").toString();
            int before = living("ScheduledFutureTask");
            for (int i = 0; i < MANY; i++) {
                waiting.send("WAIT", "1", "600000");
                await().pollInterval(Duration.ofMillis(1))
                        .until(() -> other.call("CLIENT", "UNBLOCK", id).equals(1L));
                assertEquals(0L, waiting.read());
            }
            int timers = living("ScheduledFutureTask") - before;
            assertTrue(timers < MANY / 3, timers + " timers");
        }
    }

    @Test
    void aPauseForgetsTheRequestsOfClientsThatAreGone() {
        try (PlainNode node = new PlainNode()) {
            WireClient other = node.connect();
            int before = living(Connection.class.getName()); // other tests keep stopped nodes in static fields
            other.call("CLIENT", "PAUSE", "600000", "WRITE");
            List<WireClient> clients = Stream.generate(() -> WireClient.to(node.port()))
                    .limit(MANY)
                    .peek(client -> client.send("SET", "a", "1"))
                    .toList();
            await().until(() -> paused(other) == MANY);
            clients.forEach(WireClient::close);
            await().until(() -> paused(other) == 0);
            await().until(() -> living(Connection.class.getName()) - before < MANY / 3);
        }
    }

    @Test
    void aStartThatFailsLeavesNoThread(@TempDir Path folder) throws ConfigException {
        Set<Thread> before = threads();
        Config config = new Config()
                .set("port", Integer.toString(PlainNode.freePort()))
                .set("dir", folder.toString())
                .set("aclfile", "missing.acl");
        assertThrows(StartException.class, () -> RondoServer.start(config));
        await().until(() -> before.containsAll(threads()));
    }

    @Test
    void aRaftNodeWithABadCertificateLeavesNoThreadAndNoOpenFile(@TempDir Path folder) throws Exception {
        Set<Thread> before = threads();
        writeRaftLog(folder);
        String port = Integer.toString(PlainNode.freePort());
        String refusal = refusal(folder, "commit-mode", "raft", "tls-port", port, "tls-cert-file", "missing.pem");
        assertTrue(refusal.contains("missing.pem can't be read"), refusal);
        await().untilAsserted(() -> assertEquals(List.of(), openFiles(folder)));
        await().untilAsserted(() -> assertEquals(List.of(), stacksOfThreadsBesides(before)));
    }

    @Test
    void aRaftNodeWithADamagedFileLeavesNoThreadAndNoOpenFile(@TempDir Path folder) throws Exception {
        Set<Thread> before = threads();
        writeRaftLog(folder);
        Files.writeString(folder.resolve("raft/departures"), "damaged");
        String refusal = refusal(folder, "commit-mode", "raft");
        assertTrue(refusal.contains("departures is damaged"), refusal);
        assertEquals(List.of(), openFiles(folder));
        await().untilAsserted(() -> assertEquals(List.of(), stacksOfThreadsBesides(before)));
    }

    /** Runs a Raft node once, so that the next node in the folder opens the log while it is created. */
    private static void writeRaftLog(Path folder) throws StartException, IOException {
        try (RondoServer node = PlainNode.on(folder, PlainNode.clusterOfOne("commit-mode", "raft"));
                WireClient client = WireClient.to(node.port())) {
            assertEquals("OK", client.call("SET", "a", "1"));
            assertFalse(openFiles(folder.resolve("raft/log")).isEmpty(), "the check must see an open log");
        }
    }

    /** Why a cluster of one does not start. */
    private static String refusal(Path folder, String... directives) {
        String[] all = PlainNode.clusterOfOne(directives);
        Executable start = () -> PlainNode.on(folder, all).close();
        return assertThrows(StartException.class, start).getMessage();
    }

    /** The files below a folder that this process has open. */
    private static List<Path> openFiles(Path folder) throws IOException {
        List<Path> open = new ArrayList<>();
        try (Stream<Path> descriptors = Files.list(DESCRIPTORS)) {
            for (Path descriptor : descriptors.toList()) {
                try {
                    open.add(Files.readSymbolicLink(descriptor));
                } catch (NoSuchFileException e) {
                    // Another thread has just closed the file.
                }
            }
        }
        Path real = folder.toRealPath();
        return open.stream().filter(file -> file.startsWith(real)).toList();
    }

    @Test
    void nodesThatAreKilledTogetherLeaveNoThread() throws StartException {
        Set<Thread> before = threads();
        for (int round = 0; round < 3; round++) {
            try (LocalCluster cluster = LocalCluster.start(3)) {
                cluster.nodes().stream()
                        .map(node -> CompletableFuture.runAsync(() -> node.crash(0), task -> new Thread(task).start()))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
        }
        await().untilAsserted(() -> assertEquals(List.of(), stacksOfThreadsBesides(before)));
    }

    private static List<String> stacksOfThreadsBesides(Set<Thread> known) {
        return threads().stream()
                .filter(thread -> !known.contains(thread))
                .map(thread -> thread.getName() + " " + Arrays.toString(thread.getStackTrace()))
                .toList();
    }

    /** Threads of nodes. */
    private static Set<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches(NODE_THREADS))
                .collect(Collectors.toSet());
    }
}
