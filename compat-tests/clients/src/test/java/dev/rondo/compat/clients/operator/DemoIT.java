package dev.rondo.compat.clients.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import dev.rondo.compat.testkit.ChildProcesses;
import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.RedisCli;
import dev.rondo.compat.testkit.RepositoryRoot;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first minute of a stranger with Rondo: one command starts three nodes, redis-cli works, Ctrl-C ends it all. */
class DemoIT {
    private static final Pattern INVITATION = Pattern.compile("(?s)redis-cli -c -p (\\d+).*Ctrl-C");

    @TempDir
    private Path folder;

    private Process demo;
    private List<Integer> ports = List.of();
    private List<Long> pids = List.of();

    @BeforeEach
    void startTheDemo() throws IOException {
        // Each demo gets other ports, as if those of the last one were taken.
        String freePorts = RondoNodes.freePorts(3).stream().map(String::valueOf).collect(Collectors.joining(","));
        Path output = folder.resolve("demo.log");
        String launcher = RepositoryRoot.find().resolve("rondo").toString();
        // A shell has its background jobs ignore Ctrl-C, and they pass that on.
        // The password is meant for another node. The demo must not take it.
        demo = new ChildProcessBuilder(
                        "env",
                        "--default-signal=INT",
                        "RONDO_REQUIREPASS=other",
                        launcher,
                        "demo",
                        "--ports",
                        freePorts)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> !demo.isAlive()
                        || INVITATION.matcher(Files.readString(output)).find());
        Matcher invitation = INVITATION.matcher(Files.readString(output));
        assertTrue(invitation.find(), Files.readString(output));
        ports = portsOfCluster(Integer.parseInt(invitation.group(1)));
        pids = ports.stream().map(DemoIT::pidOf).toList();
    }

    @AfterEach
    void leaveNothingBehind() {
        ChildProcesses.killWithDescendants(demo.toHandle()); // a demo that failed early has named no pids
        pids.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
    }

    @Test
    void threeNodesServeSurviveAKillAndStopWithCtrlC() throws Exception {
        assertEquals(3, ports.size());
        assertEquals(
                "OK", RedisCli.run(ports.get(0), "-c", "set", "hello", "world").output());
        RedisCli.Result check = RedisCli.cluster("check", ports.get(0));
        assertEquals(0, check.exitCode(), check.output());

        // The kill may lose a write that has not reached the replica. WAIT counts only for its own connection.
        RedisCli.runWithInput(ports.get(0), "set hello world\nwait 1 20000\n", "-c");
        assertEquals("world", RedisCli.run(gatewayPort(), "get", "hello").output());
        new ManualPage("../../README.md", Files.createDirectory(folder.resolve("shell")))
                .replacing(" 7001", " " + ports.get(0))
                .replacing(" 7002", " " + ports.get(1))
                .followSession(); // kills the first node
        Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            assertEquals(
                    "world", RedisCli.run(ports.get(1), "-c", "get", "hello").output());
            assertEquals(
                    "world", RedisCli.run(ports.get(2), "-c", "get", "hello").output());
        });

        Path output = folder.resolve("demo.log");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> Files.readString(output).contains(" is away"));

        new ChildProcessBuilder("sh", "-c", "kill -INT " + demo.pid()).start().waitFor();

        assertTrue(demo.waitFor(60, TimeUnit.SECONDS), "Ctrl-C ends the demo");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> ports.stream().noneMatch(DemoIT::answers));
        List<String> away = Files.readAllLines(output).stream()
                .filter(line -> line.contains(" is away"))
                .toList();
        assertEquals(1, away.size(), "of those that the demo stops it says nothing: " + away);

        startTheDemo();
        assertEquals("world", RedisCli.run(ports.get(0), "-c", "get", "hello").output(), "it has kept its keys");
    }

    private int gatewayPort() throws IOException {
        Matcher named = Pattern.compile("gateway ports (\\d+)").matcher(Files.readString(folder.resolve("demo.log")));
        assertTrue(named.find());
        return Integer.parseInt(named.group(1));
    }

    private static List<Integer> portsOfCluster(int port) {
        List<Integer> ports = new ArrayList<>();
        try (RespConnection connection = RespConnection.to(port)) {
            for (Reply range : connection.command("CLUSTER", "SLOTS").asList()) {
                ports.add((int) range.asList().get(2).asList().get(1).asLong());
            }
        }
        return ports.stream().distinct().sorted().toList();
    }

    private static long pidOf(int port) {
        try (RespConnection connection = RespConnection.to(port)) {
            Matcher pid = Pattern.compile("process_id:(\\d+)")
                    .matcher(connection.command("INFO", "server").asText());
            assertTrue(pid.find());
            return Long.parseLong(pid.group(1));
        }
    }

    private static boolean answers(int port) {
        try (RespConnection connection = RespConnection.to(port, 500)) {
            return connection.command("PING").equals(Reply.status("PONG"));
        } catch (UncheckedIOException gone) {
            return false;
        }
    }
}
