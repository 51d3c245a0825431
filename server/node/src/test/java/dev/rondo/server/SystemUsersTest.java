package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.security.SocketOwners;
import dev.rondo.membership.security.UserBarrier;
import dev.rondo.server.bootstrap.NodeLifecycle;
import dev.rondo.server.bootstrap.Platform;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StartException;
import dev.rondo.server.net.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Who joins a cluster without a secret. A test can't start a process of another user. So a node claims to be somebody
 * else, and then sees the real sockets of all other nodes as another user's.
 */
@Tag("slow")
@Timeout(120)
class SystemUsersTest {
    private static final UserBarrier THIS_USER = UserBarrier.system();
    private static final UserBarrier ANOTHER_USER =
            open -> open.onlyFor(new SocketOwners(Path.of("/proc/self"), 4_000_000_000L));
    private static final String ADVICE = "; nodes of one cluster run as the same user, or need the same cluster-secret";
    private static final String SECRET = "the secret of the nodes";

    private final List<NodeLifecycle> nodes = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        nodes.forEach(node -> node.crash(0));
        ports.forEach(FreePorts::giveBack);
    }

    /** Starts a node. All but the first have the first as their seed. */
    private NodeLifecycle start(UserBarrier user, String... settings) throws StartException, ConfigException {
        int port = FreePorts.takeOne();
        ports.add(port);
        Config config = new Config();
        config.set("port", Integer.toString(port));
        config.set("dir", folder.resolve("node-" + port).toString());
        config.set("join", seed());
        config.set("io-threads", "1");
        for (int i = 0; i < settings.length; i += 2) {
            config.set(settings[i], settings[i + 1]);
        }
        Platform system = Platform.system();
        nodes.add(NodeLifecycle.start(new Platform(system.sockets(), system.groups(), user), config, TestHooks.NONE));
        return nodes.getLast();
    }

    private String seed() {
        return "127.0.0.1:" + (ports.getFirst() + FreePorts.BUS_OFFSET);
    }

    private void assertRefused(String reason, UserBarrier user, String... settings) {
        String refusal = String.valueOf(
                assertThrows(StartException.class, () -> start(user, settings)).getMessage());
        assertTrue(refusal.contains("the node at " + seed() + " " + reason), refusal);
        assertEquals(1, members(nodes.getFirst()));
    }

    private static int members(NodeLifecycle node) {
        return Objects.requireNonNull(node.table()).members().size();
    }

    /** A system that does not list its sockets, such as macOS. */
    private UserBarrier withHome(String name) throws IOException {
        return UserBarrier.of(
                folder.resolve("no-proc"),
                Files.createDirectories(
                        folder.resolve(name),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))));
    }

    @Test
    void anotherUserCannotJoinWhateverItsOwnSettingsAre() throws Exception {
        start(ANOTHER_USER, "requirepass", "s3cret");
        assertRefused("runs as another system user than this one" + ADVICE, ANOTHER_USER);
        assertRefused("has a cluster secret and this one has none", THIS_USER, "cluster-allow-open-bus", "yes");
    }

    @Test
    void aNodeDoesNotJoinTheOpenClusterOfAnotherUser() throws Exception {
        start(THIS_USER, "cluster-allow-open-bus", "yes");
        assertRefused("runs as another system user than this one" + ADVICE, ANOTHER_USER);
        assertEquals(2, members(start(ANOTHER_USER, "cluster-allow-open-bus", "yes")));
    }

    @Test
    void whileTheSecretIsOptionalAnotherUserNeedsIt() throws Exception {
        start(ANOTHER_USER, "cluster-secret", SECRET, "cluster-secret-optional", "yes");
        assertRefused("runs as another system user than this one" + ADVICE, ANOTHER_USER);
        assertEquals(2, members(start(ANOTHER_USER, "cluster-secret", SECRET)));
    }

    @Test
    void theSameUserJoinsAlsoWhileTheClusterGetsItsFirstSecret() throws Exception {
        start(THIS_USER);
        assertEquals(2, members(start(THIS_USER, "cluster-secret", SECRET, "cluster-secret-optional", "yes")));
    }

    @Test
    void whereTheSystemNamesNoOwnersTheCookieStandsForTheUser() throws Exception {
        start(withHome("ann"));
        assertRefused("has neither the cookie ~/.rondo-cookie nor a secret of this one" + ADVICE, withHome("bob"));
        assertEquals(2, members(start(withHome("ann"), "cluster-secret", SECRET, "cluster-secret-optional", "yes")));
    }
}
