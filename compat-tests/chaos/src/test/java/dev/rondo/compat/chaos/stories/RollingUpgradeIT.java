package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rolls a cluster under load from the oldest supported build to this one, back, and forward for good. */
@Tag("soak")
class RollingUpgradeIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int KEYS = 1000;

    private final List<Integer> ports = RondoNodes.freePorts(3);
    private final List<Integer> metricsPorts = RondoNodes.freePorts(3);
    private final ServerProcess[] nodes = new ServerProcess[3];
    private final List<ServerProcess> started = new ArrayList<>();
    private final AtomicInteger writes = new AtomicInteger();
    private volatile boolean isOver;
    private CompletableFuture<Void> load;
    private String mode;
    private int answer;

    @TempDir
    Path folder;

    @AfterEach
    void close() {
        isOver = true;
        ServerProcess.closeAll(started);
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "replica", "raft"})
    @Timeout(value = 45, unit = TimeUnit.MINUTES)
    void aClusterRollsForwardAndBackUntilTheUpgradeIsFinished(String commitMode) throws Exception {
        mode = commitMode;
        try {
            rollForwardAndBack();
        } catch (RuntimeException | AssertionError e) {
            started.forEach(node -> System.err.println(node.tail()));
            throw e;
        }
    }

    private void rollForwardAndBack() throws IOException {
        List<String> newer = RondoNodes.program();
        List<String> older = List.of(
                newer.get(0),
                "-Xmx384m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                OldestRelease.jar().toString());
        ManualPage page =
                new ManualPage("operating/upgrades.md", folder).replacing("10.0.0.1:6379", "127.0.0.1:" + ports.get(0));
        startAll(older);
        changeFunction(nodes[0]);
        load = CompletableFuture.runAsync(this::writeAndCheck, task -> new Thread(task).start());

        roll(newer, 0, 1);
        assertContains("runs an older release", page.run("Restart the nodes"));
        assertContains(
                "runs an older release",
                assertThrows(IllegalStateException.class, () -> page.run("Finish"))
                        .getMessage());
        roll(newer, 2);
        assertContains("can be finished", page.run("Restart the nodes"));
        roll(older, 2, 1, 0); // in this order, a newer node coordinates older ones
        roll(newer, 0, 1, 2);
        assertContains("Older releases are refused", page.run("Finish"));
        changeFunction(nodes[0]);

        assertEquals(0, nodes[2].stop());
        assertRefused("has format version", launch(older, 2, "node2"));
        assertRefused("speaks cluster protocol", launch(older, 2, "empty"));
        nodes[2] = launch(newer, 2, "node2");
        awaitWhole();
        awaitWrites();
        isOver = true;
        load.join();
        page.runCommand("./rondo admin --node 127.0.0.1:" + ports.get(0) + " compare");
    }

    private void startAll(List<String> program) {
        Arrays.setAll(nodes, i -> launch(program, i, "node" + i));
        awaitWhole();
    }

    private void roll(List<String> program, int... order) {
        for (int i : order) {
            awaitWrites();
            assertEquals(0, nodes[i].stop());
            nodes[i] = launch(program, i, "node" + i);
            awaitWhole();
            awaitFunction();
            changeFunction(nodes[i]);
        }
    }

    private ServerProcess launch(List<String> program, int node, String dir) {
        String seeds = ports.stream()
                .map(port -> "127.0.0.1:" + RondoNodes.busPort(port))
                .collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("server", "--port", ports.get(node).toString(), "--join", seeds));
        command.addAll(List.of("--dir", folder.resolve(dir).toString(), "--commit-mode", mode));
        command.addAll(List.of("--metrics-port", metricsPorts.get(node).toString(), "--enable-admin-command", "yes"));
        command.addAll(List.of("--cluster-secret", "a-secret-for-both-releases"));
        command.addAll(List.of(mode.equals("raft") ? "--cross-slot-transactions" : "--appendonly", "yes"));
        ServerProcess process =
                new ServerProcess("rondo", "127.0.0.1", ports.get(node), RondoNodes.newFolder(), command);
        started.add(process);
        return process.launch();
    }

    /** Waits as the manual says. */
    private void awaitWhole() {
        Stream.of(nodes).forEach(ServerProcess::awaitPong);
        boolean areAllNewer = Stream.of(nodes)
                .allMatch(node -> node.ask("INFO", "cluster").asText().contains("cluster_version:"));
        String probe = areAllNewer ? "/stoppable" : "/ready";
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .during(Duration.ofSeconds(2))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    for (int i = 0; i < nodes.length; i++) {
                        assertContains(
                                "cluster_known_nodes:3",
                                nodes[i].ask("CLUSTER", "INFO").asText());
                        assertContains(
                                "cluster_slots_incomplete:0",
                                nodes[i].ask("INFO", "cluster").asText());
                        URI.create("http://127.0.0.1:" + metricsPorts.get(i) + probe)
                                .toURL()
                                .openStream()
                                .close();
                    }
                });
    }

    /** Each write first checks the value of the last round. Any error of the client ends the load. */
    private void writeAndCheck() {
        try (KeyClient client = KeyClient.jedis(List.of(nodes))) {
            for (int write = 0; !isOver; write = writes.incrementAndGet()) {
                String key = "key:" + write % KEYS;
                assertEquals(write < KEYS ? null : Integer.toString(write - KEYS), client.get(key), key);
                client.set(key, Integer.toString(write));
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1)); // leaves processor time to starting nodes
            }
        }
    }

    /** Waits until every key was checked once more. */
    private void awaitWrites() {
        int enough = writes.get() + KEYS;
        await().atMost(TIMEOUT).until(() -> writes.get() >= enough || load.isDone());
        load.getNow(null); // throws the failure
    }

    private void changeFunction(ServerProcess node) {
        String code = "#!lua name=shop\nredis.register_function('answer', function() return " + ++answer + " end)";
        assertEquals(Reply.bulk("shop"), node.ask("FUNCTION", "LOAD", "REPLACE", code));
        awaitFunction();
    }

    private void awaitFunction() {
        for (ServerProcess node : nodes) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertEquals(Reply.integer(answer), node.ask("FCALL", "answer", "0")));
        }
    }

    private static void assertRefused(String reason, ServerProcess node) {
        assertEquals(1, node.awaitExit(TIMEOUT));
        assertContains(reason, node.output());
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
