package dev.rondo.membership.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.proto.Hello;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ClusterSecurityTest {

    private static final String OLD_SECRET = "the secret of last year";
    private static final String NEW_SECRET = "the secret of this year";
    private static final ClusterSecurity OPEN = ClusterSecurity.of("rondo");
    private static final ClusterSecurity OLD = ClusterSecurity.of("rondo", OLD_SECRET);
    private static final ClusterSecurity NEW = ClusterSecurity.of("rondo", NEW_SECRET);

    private interface End {
        Socket secure(Socket socket) throws IOException;
    }

    private static End end(Agreement agreement, boolean isCaller) {
        return socket -> agreement.secure(socket, "test", isCaller);
    }

    private static Agreement withItself(ClusterSecurity security) throws IOException {
        return security.agreeWith(security.hello());
    }

    /** Sends a byte there and back, and returns the protocol that has carried it. */
    private static String connect(End caller, End called) throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket socket = new Socket(listener.getInetAddress(), listener.getLocalPort())) {
            Socket accepted = listener.accept();
            new Thread(new FutureTask<>(() -> {
                        try (accepted) {
                            Socket secure = called.secure(accepted);
                            return secure.getInputStream().transferTo(secure.getOutputStream());
                        }
                    }))
                    .start();
            Socket secure = caller.secure(socket);
            secure.getOutputStream().write(7);
            assertEquals(7, new DataInputStream(secure.getInputStream()).readByte());
            return secure instanceof SSLSocket tls ? tls.getSession().getProtocol() : "TCP";
        }
    }

    private static String connect(ClusterSecurity caller, ClusterSecurity called) throws IOException {
        Hello hello = caller.hello();
        return connect(end(caller.agreeWith(called.answerTo(hello)), true), end(called.agreeWith(hello), false));
    }

    private static void assertConnected(String protocol, ClusterSecurity one, ClusterSecurity other)
            throws IOException {
        assertEquals(protocol, connect(one, other));
        assertEquals(protocol, connect(other, one));
    }

    private static String refusal(ClusterSecurity node, Hello peer) {
        return assertThrows(IncompatiblePeerException.class, () -> node.agreeWith(peer))
                .getMessage();
    }

    @Test
    void whileTheSecretChangesBothAreGood() throws IOException {
        ClusterSecurity both = ClusterSecurity.of("rondo", NEW_SECRET, OLD_SECRET);
        assertConnected("TLSv1.3", both, OLD);
        assertConnected("TLSv1.3", both, NEW);
        assertEquals(NEW.hello(), both.answerTo(both.hello()));
        assertEquals(OLD.hello(), both.answerTo(OLD.hello()));
        refusal(both, OPEN.hello());
    }

    @Test
    void anOptionalSecretIsUsedWithTheNodesThatKnowIt() throws IOException {
        ClusterSecurity optional = ClusterSecurity.withOptionalSecret("rondo", NEW_SECRET);
        assertConnected("TCP", optional, OPEN);
        assertConnected("TLSv1.3", optional, NEW);
        assertEquals("TLSv1.3", connect(optional, optional));
    }

    @Test
    void eachDifferenceHasItsSentence() {
        String advice = "; nodes of one cluster need the same cluster-secret";
        assertEquals("has another cluster secret than this one" + advice, refusal(NEW, OLD.hello()));
        assertEquals("has another cluster secret than this one" + advice, refusal(NEW, OLD.answerTo(NEW.hello())));
        assertEquals("has no cluster secret and this one has" + advice, refusal(NEW, OPEN.hello()));
        assertEquals("has a cluster secret and this one has none" + advice, refusal(OPEN, NEW.hello()));
        assertEquals(
                "belongs to the cluster 'a?b' and this one to 'rondo'; nodes of one cluster need the same cluster-name",
                refusal(OPEN, ClusterSecurity.of("a\nb").hello()));
        assertEquals(
                "speaks cluster protocol versions 7 to 8 and this one " + ProtocolVersions.SUPPORTED + ";"
                        + " nodes of one cluster need releases with a version in common",
                refusal(
                        NEW,
                        NEW.hello().toBuilder()
                                .setLowestVersion(7)
                                .setHighestVersion(8)
                                .build()));
    }

    @Test
    void anOlderReleaseIsRefusedOnlyAfterTheUpgradeIsFinished() throws IOException {
        AtomicReference<ProtocolVersions> versions = new AtomicReference<>(new ProtocolVersions(7, 8));
        ClusterSecurity node = OPEN.speaking(versions::get);
        Hello older = OPEN.speaking(() -> new ProtocolVersions(7, 7)).hello();
        Hello behind = node.hello();
        node.agreeWith(older);

        versions.set(versions.get().from(new ClusterVersion(8)));
        assertTrue(refusal(node, older).startsWith("speaks cluster protocol version 7 and this one version 8;"));
        assertEquals(8, node.answerTo(older).getLowestVersion());
        node.agreeWith(behind);
    }

    @Test
    void aDevelopmentBuildIsRefused() {
        Hello older = OPEN.speaking(() -> new ProtocolVersions(1, 3)).hello();
        assertTrue(refusal(OPEN, older).startsWith("speaks cluster protocol versions 1 to 3 and this one"));
    }

    @Test
    void nodesUseTheHighestVersionThatBothSpeak() throws IOException {
        assertEquals(3, new ProtocolVersions(1, 3).highestSharedWith(new ProtocolVersions(2, 5)));
        assertEquals(3, new ProtocolVersions(2, 5).highestSharedWith(new ProtocolVersions(1, 3)));
    }

    @Test
    void aStrangerGetsNothingThatDependsOnTheSecret() {
        assertEquals(OLD.answerTo(OPEN.hello()), NEW.answerTo(OPEN.hello()));
        assertEquals(NEW.answerTo(OPEN.hello()), NEW.answerTo(OLD.hello()));
    }

    @Test
    void aCalledNodeWithAnotherKeyIsRefused() {
        SSLException refusal = assertThrows(
                SSLException.class, () -> connect(end(withItself(NEW), true), end(withItself(OLD), false)));
        assertTrue(refusal.getMessage().contains("not derived from the cluster secret"), refusal.getMessage());
    }

    @Test
    void aCallerWithoutACertificateIsRefused() throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        List<SSLSocket> recorded = new ArrayList<>();
        End called = end(withItself(NEW), false);
        connect(
                socket -> {
                    recorded.add((SSLSocket) withItself(NEW).secure(socket, "test", true));
                    return recorded.get(0);
                },
                called);
        trusted.setCertificateEntry("node", recorded.get(0).getSession().getPeerCertificates()[0]);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext anonymous = SSLContext.getInstance("TLS");
        anonymous.init(null, trust.getTrustManagers(), null);
        CompletableFuture<String> refusal = new CompletableFuture<>();

        assertThrows(
                IOException.class,
                () -> connect(end(new Agreement(ProtocolVersions.SUPPORTED.highest(), anonymous), true), socket -> {
                    refusal.complete(assertThrows(SSLException.class, () -> called.secure(socket))
                            .getMessage());
                    throw new EOFException();
                }));

        assertTrue(refusal.get().contains("Empty client certificate chain"), refusal.get());
    }

    @Test
    void theHandshakeFailsAtAnotherPortOrWithAnotherVersion() {
        SSLContext tls = ClusterKey.derive("rondo", NEW_SECRET).tls();
        Agreement agreed = new Agreement(2, tls);
        assertThrows(IOException.class, () -> connect(end(agreed, true), end(new Agreement(1, tls), false)));
        assertThrows(
                IOException.class, () -> connect(end(agreed, true), socket -> agreed.secure(socket, "other", false)));
    }

    @Test
    void aShortSecretIsRefused() {
        assertEquals(
                "a cluster secret must have at least 16 characters; 'openssl rand -hex 32' makes a good one",
                assertThrows(IllegalArgumentException.class, () -> ClusterSecurity.of("rondo", "x".repeat(15)))
                        .getMessage());
    }

    @Test
    void theLongestNameFitsAndChangesTheKey() throws IOException {
        Hello hello = ClusterSecurity.of("€".repeat(ClusterSecurity.MAX_NAME_LENGTH), NEW_SECRET, OLD_SECRET)
                .hello();
        assertEquals(hello, HelloCodec.read(new ByteArrayInputStream(HelloCodec.encode(hello))));
        assertNotEquals(NEW.hello().getKeyFingerprints(0), hello.getKeyFingerprints(0));
    }
}
