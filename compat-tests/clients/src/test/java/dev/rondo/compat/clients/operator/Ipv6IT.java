package dev.rondo.compat.clients.operator;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.RespConnection;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and tools that the launcher starts, on the loopback address of IPv6. */
@Tag("ipv6")
class Ipv6IT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final List<Integer> ports = new ArrayList<>();
    private final List<ServerProcess> nodes = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        ServerProcess.closeAll(nodes);
    }

    @Test
    void aShardedClusterFormsAndNamesAddressesAsRedisDoes() {
        start(2, "--gateway-port");
        ServerProcess first = nodes.get(0);

        assertTrue(first.ask("CLIENT", "INFO").asText().contains(" laddr=[::1]:" + first.port() + " "));
        assertTrue(first.ask("CLUSTER", "NODES").asText().contains(" ::1:" + ports.get(1) + "@"));
        assertTrue(nodes.stream()
                .map(node -> node.ask("GET", "k"))
                .anyMatch(reply -> reply.isError() && reply.asText().matches("MOVED 7629 ::1:\\d+")));
        assertEquals("OK", askExtraPort("SET", "k", "v"));
    }

    @Test
    @Tag("soak")
    void theToolsWorkInModeRaft() {
        start(3, "--gateway-port", "--commit-mode", "raft");
        askExtraPort("SET", "k", "v");

        tool("backup", folder.toString(), "--name", "b", "--from", address(0));
        askExtraPort("SET", "k", "later");
        tool("restore", folder.resolve("b").toString(), "--replace", "--to", address(1));

        assertEquals("v", askExtraPort("GET", "k"));
        tool("admin", "--node", address(0), "break-link", address(1));
    }

    @Test
    @Tag("soak")
    void aReplicatedServerRelaysAndAnswersAsASentinel() {
        start(3, "--sentinel-port", "--cluster-enabled", "no");

        for (ServerProcess node : nodes) {
            assertTrue(node.ask("CLIENT", "INFO").asText().contains(" addr=[::1]:"));
            assertEquals("OK", node.ask("SET", "k", "v").asText());
        }
        assertTrue(askExtraPort("INFO").contains("address=::1:"));
    }

    private void start(int count, String extraPort, String... directives) {
        ports.addAll(RondoNodes.freePorts(count));
        for (int port : ports) {
            Path dir = RondoNodes.newFolder();
            List<String> command = new ArrayList<>(RondoNodes.commandLineOfLauncherWithoutC2());
            command.addAll(List.of(
                    "--bind",
                    "::1",
                    "--port",
                    "" + port,
                    "--dir",
                    dir.resolve("data").toString()));
            command.addAll(List.of(
                    extraPort,
                    "" + RondoNodes.gatewayPort(port),
                    "--rebalance-slots",
                    "16384",
                    "--enable-admin-command",
                    "yes",
                    "--join"));
            ports.forEach(each -> command.add("[::1]:" + RondoNodes.busPort(each)));
            command.addAll(List.of(directives));
            nodes.add(new ServerProcess("rondo", "::1", port, dir, command).launch());
        }
        nodes.forEach(ServerProcess::awaitPong);
        await().atMost(PATIENCE)
                .until(() -> nodes.get(0).ask("RONDO", "NODES").items().size() == ports.size());
        tool("admin", "--node", address(0), "check", "--wait", "60");
    }

    private String address(int node) {
        return "[::1]:" + ports.get(node);
    }

    private String askExtraPort(String... command) {
        InetSocketAddress address = new InetSocketAddress(NetUtil.LOCALHOST6, RondoNodes.gatewayPort(ports.get(0)));
        try (RespConnection connection = RespConnection.to(address, (int) PATIENCE.toMillis())) {
            return connection.command(command).asText();
        }
    }

    private static void tool(String... arguments) {
        List<String> command = new ArrayList<>(List.of(RondoNodes.launcher()));
        command.addAll(List.of(arguments));
        try (ServerProcess tool = new ServerProcess(arguments[0], "::1", 0, RondoNodes.newFolder(), command).launch()) {
            assertEquals(0, tool.awaitExit(PATIENCE), tool::output);
        }
    }
}
