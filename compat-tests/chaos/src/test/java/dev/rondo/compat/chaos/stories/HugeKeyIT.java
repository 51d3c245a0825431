package dev.rondo.compat.chaos.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.Reference;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One key fills most of a node. No heap here has room for a second copy of it. */
class HugeKeyIT {
    private static final int SOAK_MB = Integer.getInteger("rondo.huge-key-mb", 300);
    private static final String SOAK_HEAP = (SOAK_MB * 17 / 10 + 64) + "m";
    private static final String[] DEBUG = {"--enable-debug-command", "yes"};
    private static final String WITH_AOF =
            "--enable-debug-command yes --appendonly yes --auto-aof-rewrite-percentage 0 --rdbcompression no";
    private static final int TIMEOUT_S = 300;

    @TempDir
    Path backups;

    @ParameterizedTest
    @EnumSource(names = {"JSON", "LIST", "PENDING_ENTRIES"})
    void aSavedKeyLoadsOnTheSameHeap(HugeKey key) {
        try (ServerProcess node = RondoNodes.plainWithHeap("80m", DEBUG)) {
            List<Reply> content = create(key, node, 30);
            assertEquals(Reply.status("OK"), node.ask("SAVE"), node::tail);
            node.kill();
            assertHas(content, node.restart());
        }
    }

    @Tag("soak")
    @Tag("redis8")
    @Timeout(1200)
    @ParameterizedTest
    @EnumSource
    void aKeyGoesThroughBackupRestoreImportRestartAndJoin(HugeKey key) {
        List<String> server = RondoNodes.commandLineAsUsersDo(SOAK_HEAP);
        String backup = backups.resolve("one").toString();
        List<Reply> content;
        try (RondoCluster cluster = RondoCluster.startOf(server, 1, WITH_AOF.split(" "))) {
            content = create(key, cluster.node(0), SOAK_MB);
            tool("backup", backups.toString(), "--name", "one", "--from", addressOf(cluster.node(0)));
            tool("backup", "verify", backup);
            ServerProcess joined = cluster.addNode();
            cluster.awaitOk();
            cluster.nodes().forEach(node -> node.ask("CONFIG", "SET", "save", ""));
            cluster.node(0).stop();
            joined.stop();
            assertHas(content, joined.restart());
            joined.kill();
        }
        try (RondoGroup group = RondoGroup.startOf(server, 1, port -> List.of(DEBUG))) {
            ServerProcess first = group.primary();
            tool("restore", backup, "--to", addressOf(first));
            assertHas(content, first);
            if (key.isInReference()) {
                assertEquals(Reply.status("OK"), first.ask("FLUSHALL"));
                importThroughRedis(backup, first);
            }
            first.stop();
            group.restart(first);
            group.awaitWhole();
            assertHas(content, group.addNode());
            group.nodes().forEach(ServerProcess::kill);
        }
    }

    private static void importThroughRedis(String backup, ServerProcess target) {
        try (ServerProcess redis = Reference.REDIS.start(
                "--dir",
                backup,
                "--dbfilename",
                "part-1.rdb",
                "--rdbcompression",
                "no",
                "--repl-diskless-sync-delay",
                "0")) {
            tool("import", "--from", addressOf(redis), "--to", addressOf(target));
        }
    }

    private static List<Reply> create(HugeKey key, ServerProcess node, int megabytes) {
        try (RespConnection client = node.connect()) {
            key.create(client, (long) megabytes << 20);
        }
        return contentOf(node);
    }

    /** The digest leaves out consumer groups. For other types than streams, the second reply is an error. */
    private static List<Reply> contentOf(ServerProcess node) {
        try (RespConnection client = RondoGroup.local(node)) {
            client.timeoutMs(TIMEOUT_S * 1000);
            Reply digest = client.command("DEBUG", "DIGEST-VALUE", HugeKey.NAME)
                    .asList()
                    .get(0);
            return List.of(digest, client.command("XINFO", "GROUPS", HugeKey.NAME));
        }
    }

    /** The node must also take writes. */
    private static void assertHas(List<Reply> content, ServerProcess node) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> assertFalse(
                        node.ask("SET", "{" + HugeKey.NAME + "}other", "1").isError(), node::tail));
        assertEquals(content, contentOf(node), node::tail);
    }

    private static String addressOf(ServerProcess node) {
        return "127.0.0.1:" + node.port();
    }

    private static void tool(String... arguments) {
        List<String> command =
                new ArrayList<>(List.of("env", "RONDO_JAVA_OPTS=-Xmx" + SOAK_HEAP, RondoNodes.launcher()));
        command.addAll(List.of(arguments));
        Program.output(command, TIMEOUT_S);
    }
}
