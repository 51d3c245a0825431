package dev.rondo.compat.clients.operator;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import dev.rondo.compat.testkit.JavaProgram;
import dev.rondo.compat.testkit.RepositoryRoot;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.examples.ClientSideCache;
import dev.rondo.examples.ClusterJedisApp;
import dev.rondo.examples.ClusterLettuceApp;
import dev.rondo.examples.ClusterPipelines;
import dev.rondo.examples.DelayedQueue;
import dev.rondo.examples.Leaderboard;
import dev.rondo.examples.PlainJedisApp;
import dev.rondo.examples.RateLimiter;
import dev.rondo.examples.RedissonLock;
import dev.rondo.examples.SimpleLock;
import dev.rondo.examples.StreamWorkers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Each example does what it says it does. Those that only print run in this JVM, which saves the start of another.
 * GatewayProgramsIT runs the example for Spring Boot.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ExamplesIT {
    private static final int SECONDS = 6;

    private static RondoCluster cluster;

    /** The main method of an example. */
    private interface Example {
        void run(String[] arguments) throws InterruptedException;
    }

    @BeforeAll
    static void startCluster() {
        cluster = RondoCluster.startWithGateways(3);
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    /** Runs an example with the address of a node, and compares what it prints with these lines or patterns. */
    private static void assertPrints(Example example, ServerProcess node, String... expected) {
        PrintStream before = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            example.run(new String[] {address(node)});
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } finally {
            System.setOut(before);
        }
        assertLinesMatch(
                List.of(expected),
                printed.toString(StandardCharsets.UTF_8).lines().toList());
    }

    private static String address(ServerProcess node) {
        return "127.0.0.1:" + node.port();
    }

    @Test
    void plainAppCachesCountsAndTransfers() {
        try (ServerProcess plain = RondoNodes.plain()) {
            assertPrints(
                    PlainJedisApp::main,
                    plain,
                    "price of apple: 120 (from the database)",
                    "price of apple: 120 \\(from the cache, kept for (5[0-9]|60) s more\\)",
                    "visits: 3",
                    "transfer: checking 70, savings 30");
        }
    }

    @Test
    void clusterJedisAppFindsTheNodesAndItsKeys() {
        String nodes =
                cluster.nodes().stream().map(ExamplesIT::address).sorted().collect(Collectors.joining(", "));
        assertPrints(ClusterJedisApp::main, cluster.anyNode(), "nodes: " + nodes, "10 keys written, 10 read back");
    }

    @Test
    void clusterLettuceAppGetsEveryReplyOfItsPipeline() {
        assertPrints(
                ClusterLettuceApp::main,
                cluster.anyNode(),
                "2001 replies from 3 nodes, all there: true; the last reading is 1999");
    }

    @Test
    void simpleLockKeepsWorkersApartAndLetsALateHolderGo() {
        assertPrints(
                SimpleLock::main,
                cluster.anyNode(),
                "4 workers added 25 each: 100",
                "the lock was refused at least once: true",
                "while a lease runs the lock is free: false; then the next holder gets it",
                "the late holder gives it back: false, the present one: true");
    }

    @Test
    void redissonLockGivesGrowingTokens() {
        assertPrints(
                RedissonLock::main, cluster.anyNode(), "4 workers added 5 each: 20", "tokens that were not larger: 0");
    }

    @Test
    void rateLimiterRefusesWhatIsTooMuchAndForgetsAfterTheWindow() {
        assertPrints(
                RateLimiter::main,
                cluster.anyNode(),
                "ann: 5 of 8 allowed",
                "bob: allowed",
                "ann after the window: allowed");
    }

    @Test
    void leaderboardRanksPlayers() {
        assertPrints(
                Leaderboard::main,
                cluster.anyNode(),
                "top: [1. player100 1000, 2. player99 990, 3. player98 980]",
                "around player50: [2. player99 990, 3. player50 985, 4. player98 980]");
    }

    @Test
    void streamWorkersShareEntriesAndTakeThemOver() {
        assertPrints(
                StreamWorkers::main, cluster.anyNode(), "ann takes 10 orders, bob 5", "bob takes over 4; 0 are left");
    }

    @Test
    void clusterPipelinesReadKeysOfSeveralNodes() {
        assertPrints(ClusterPipelines::main, cluster.anyNode(), "from one pipeline: .rocky, rocky, rocky, rocky.");
    }

    @Test
    void delayedQueueGivesAJobOfADeadWorkerToAnother() {
        assertPrints(
                DelayedQueue::main,
                cluster.anyNode(),
                "first: welcome, and the worker dies",
                "sent: (reminder|welcome)",
                "sent: (reminder|welcome)",
                "0 left");
    }

    @Test
    void clientSideCacheHearsOfChanges() {
        assertPrints(ClientSideCache::main, cluster.anyNode(), "100000 reads took [0-9]+ ms", "after the change: 95");
    }

    /** In Node.js, through the gateway. */
    @Test
    @Tag("node")
    void bullmqRunsJobs() throws IOException {
        Process mails = script(List.of("node", "bullmq/mails.js", "127.0.0.1:" + gateway()));
        assertLinesMatch(
                List.of("welcome: sent to ann", "welcome: sent to bob", "reminder: sent to cleo"),
                mails.inputReader().lines().toList());
    }

    /** In Python, through the gateway. */
    @Test
    @Tag("python")
    void celeryRunsTasks() throws IOException {
        String python = ChildProcessBuilder.PYTHON;
        Process worker = script(
                List.of(python, "-m", "celery", "--workdir", "celery", "-A", "thumbnails", "worker", "--pool", "solo"));
        try {
            Process sender = script(List.of(python, "celery/thumbnails.py"));
            assertLinesMatch(
                    List.of("thumbnails: [[200, 300], [300, 300], [300, 150]]"),
                    sender.inputReader().lines().toList());
        } finally {
            worker.destroy();
        }
    }

    /** Starts a program in the folder of the examples. It ends after two minutes at the latest. */
    private static Process script(List<String> command) throws IOException {
        Path root = RepositoryRoot.find();
        List<String> limited = new ArrayList<>(List.of("timeout", "120"));
        limited.addAll(command);
        ChildProcessBuilder builder = new ChildProcessBuilder(limited)
                .directory(root.resolve("examples").toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        Path modules = root.resolve("compat-tests/clients/src/test/node/node_modules");
        builder.environment()
                .putAll(Map.of("NODE_PATH", modules.toString(), "REDIS", "redis://127.0.0.1:" + gateway() + "/0"));
        return builder.start();
    }

    private static int gateway() {
        return RondoCluster.gatewayOf(cluster.anyNode());
    }

    /** The last test, because the cluster has only two nodes after it. */
    @Test
    @Order(Integer.MAX_VALUE)
    void clusterAppsGoOnWhenANodeIsKilled() {
        ServerProcess victim = cluster.primaryOf("city:Athens");
        String[] arguments = {address(cluster.replicaOf("city:Athens")), Integer.toString(SECONDS)};
        try (JavaProgram jedis = JavaProgram.start(ClusterJedisApp.class, arguments);
                JavaProgram lettuce = JavaProgram.start(ClusterLettuceApp.class, arguments)) {
            jedis.awaitLine("going on");
            lettuce.awaitLine("going on");
            cluster.kill(victim);

            assertWentOn(jedis.awaitEnd());
            assertWentOn(lettuce.awaitEnd());
        }
    }

    private static void assertWentOn(List<String> lines) {
        String last = lines.getLast();
        assertTrue(last.matches("[1-9][0-9]+ rounds: 0 failed, .*"), String.join("\n", lines));
    }
}
