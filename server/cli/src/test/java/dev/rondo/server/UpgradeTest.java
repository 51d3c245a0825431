package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.security.ProtocolVersions;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.cli.admin.Admin;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.file.Folders;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Upgrades three nodes with {@code rondo admin upgrade} to a made-up release, which also supports the next version. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class UpgradeTest {
    private static final int OLD = ClusterVersion.CURRENT.number();
    private static final int NEXT = OLD + 1;
    private static final TestHooks OLD_RELEASE = TestHooks.NONE;
    private static final TestHooks NEXT_RELEASE = TestHooks.NONE.withVersions(new ProtocolVersions(OLD, NEXT));

    @TempDir
    Path folder;

    private RestartingNodes nodes;

    @AfterEach
    void close() {
        nodes.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit-mode async", "commit-mode raft", "cluster-enabled no"})
    void aClusterCanGoBackUntilTheUpgradeIsFinished(String form) throws Exception {
        nodes = new RestartingNodes(folder, form, "enable-admin-command yes");
        start(OLD_RELEASE, 0, 1, 2);
        assertEquals("OK", nodes.route(0, "SET", "key", "before"));
        upgrade(0, "status", "There is no upgrade to finish.");

        restart(NEXT_RELEASE, 0, 1);
        upgrade(1, "finish", "node " + address(2) + " runs an older release");
        String last = address(2);
        nodes.stop(2);
        eventually(() -> run(0, "status").contains("is away"));
        upgrade(1, "finish", "node " + last + " is away");

        start(NEXT_RELEASE, 2);
        upgrade(0, "status", "The upgrade to version " + NEXT + " can be finished.");
        assertVersionOnDisks(OLD);
        restart(OLD_RELEASE, 2);
        assertEquals("before", nodes.route(2, "GET", "key"));

        restart(NEXT_RELEASE, 2);
        upgrade(0, "finish", "The cluster version is " + NEXT + ".");
        assertVersionOnDisks(NEXT);

        nodes.stop(2);
        assertOldReleaseIsRefused("has cluster version " + NEXT + ", but this build supports only version " + OLD);
        Folders.delete(folder.resolve("node2"));
        assertOldReleaseIsRefused("speaks cluster protocol version " + NEXT + " and this one version " + OLD);
        assertEquals("before", nodes.route(0, "GET", "key"));
    }

    @Test
    void aNewClusterHasTheNewestVersionAndKeepsIt() throws Exception {
        nodes = new RestartingNodes(folder, "commit-mode raft", "enable-admin-command yes");
        for (int round = 0; round < 2; round++) {
            start(NEXT_RELEASE, 0, 1, 2);
            upgrade(0, "status", "The cluster version is " + NEXT + ". There is no upgrade to finish.");
            assertVersionOnDisks(NEXT);
            nodes.killAll();
        }
    }

    private void start(TestHooks release, int... numbers) {
        nodes.hooks = release;
        nodes.start(numbers);
        nodes.awaitWhole(0, 1, 2);
    }

    private void restart(TestHooks release, int... numbers) {
        for (int number : numbers) {
            nodes.stop(number);
            start(release, number);
        }
    }

    private void assertOldReleaseIsRefused(String reason) {
        nodes.hooks = OLD_RELEASE;
        String refusal =
                assertThrows(CompletionException.class, () -> nodes.start(2)).toString();
        assertTrue(refusal.contains(reason), refusal);
    }

    private void assertVersionOnDisks(int version) throws IOException {
        for (int node = 0; node < 3; node++) {
            assertEquals(
                    version,
                    FileFormat.NODE_ID
                            .versionOf(folder.resolve("node" + node + "/node-id"))
                            .orElseThrow());
        }
    }

    private String address(int node) {
        return "127.0.0.1:" + nodes.node(node).port();
    }

    private void upgrade(int exitCode, String step, String expected) throws InterruptedException {
        String output = run(exitCode, step);
        assertTrue(output.contains(expected), output);
    }

    private String run(int exitCode, String step) throws InterruptedException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        int actual =
                Admin.run(new CommandLine(Admin.spec()).parseArgs("--node", address(0), "upgrade", step), out, out);
        assertEquals(exitCode, actual, bytes.toString(UTF_8));
        return bytes.toString(UTF_8);
    }
}
