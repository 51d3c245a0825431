package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of three disks are lost in mode raft, and an operator follows the manual. */
class LostMajorityIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int KEYS = 300;

    private final List<ServerProcess> nodes = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void close() {
        ServerProcess.closeAll(nodes);
    }

    @Test
    void oneFolderOfThreeBecomesAServingCluster() throws IOException {
        ManualPage page = new ManualPage("operating/lost-majority.md", folder);
        try (RondoCluster old = RondoCluster.startSmallest("--commit-mode", "raft");
                KeyClient client = KeyClient.jedis(old.nodes())) {
            ServerProcess survivor = old.node(0);
            assertEquals(Reply.status("OK"), survivor.ask("ACL", "SETUSER", "shop", "on", ">secret"));
            IntStream.range(0, KEYS).forEach(i -> client.set("key:" + i, "value " + i));
            await().atMost(TIMEOUT).until(() -> hasAllKeys(survivor));
            String library = "#!lua name=shop\nredis.register_function('answer', function() return 42 end)";
            assertEquals(Reply.bulk("shop"), survivor.ask("FUNCTION", "LOAD", library));
            survivor.stop();
            Files.move(
                    survivor.folder().resolve("data"),
                    Files.createDirectory(folder.resolve("data")).resolve("7001"));
        }

        String report = page.run("Make a new cluster");
        assertTrue(report.contains(KEYS + " keys are in") && report.contains("may be missing in 16384 slots"), report);
        start(page);
        for (ServerProcess node : nodes) {
            await().atMost(TIMEOUT).until(() -> hasAllKeys(node));
            assertEquals(Reply.status("OK"), node.ask("AUTH", "shop", "secret"));
            assertEquals(Reply.integer(42), node.ask("FCALL", "answer", "0"));
        }
        try (KeyClient client = KeyClient.jedis(nodes)) {
            client.set("new", "value");
            assertEquals("value", client.get("new"));
        }

        page.run("Or make a file");
        assertTrue(page.runCommand("redis-check-rdb recovered.rdb").contains(KEYS + " keys read"));
    }

    private void start(ManualPage page) {
        List<Integer> ports = RondoNodes.freePorts(3);
        page.replacing(":17001", ":" + RondoNodes.busPort(ports.get(0)));
        for (int i = 0; i < ports.size(); i++) {
            page.replacing("--port " + (7001 + i), "--port " + ports.get(i));
            nodes.add(page.startNode(page.commands("Start it").get(i), ports.get(i)));
            nodes.get(0).awaitPong();
        }
        nodes.forEach(ServerProcess::awaitPong);
    }

    private static boolean hasAllKeys(ServerProcess node) {
        try (RespConnection connection = node.connect()) {
            connection.command("READONLY");
            return IntStream.range(0, KEYS)
                    .allMatch(i -> connection.command("GET", "key:" + i).equals(Reply.bulk("value " + i)));
        }
    }
}
