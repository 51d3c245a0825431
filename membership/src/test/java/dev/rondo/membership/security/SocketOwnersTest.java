package dev.rondo.membership.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real sockets and the real kernel. To see them as those of another user, a test claims to be somebody else. */
class SocketOwnersTest {
    private static final Path PROCESS = Path.of("/proc/self");

    private final SocketOwners own = SocketOwners.ofThisUser(PROCESS).orElseThrow();
    private final SocketOwners other = new SocketOwners(PROCESS, 4_000_000_000L);
    private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());

    @TempDir
    private Path folder;

    SocketOwnersTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        listener.close();
    }

    private Socket call() throws IOException {
        return new Socket(listener.getInetAddress(), listener.getLocalPort());
    }

    private static Supplier<PeerUser> ask(SocketOwners owners, Socket socket) {
        return owners.ask((InetSocketAddress) socket.getLocalSocketAddress(), (InetSocketAddress)
                socket.getRemoteSocketAddress());
    }

    @Test
    void eachEndLearnsTheUserOfTheOther() throws IOException {
        try (Socket caller = call();
                Socket called = listener.accept()) {
            for (Socket end : List.of(caller, called)) {
                assertEquals(PeerUser.SAME, ask(own, end).get());
                assertEquals(PeerUser.OTHER, ask(other, end).get());
            }
        }
    }

    @Test
    void aSocketOfPlainIpv4IsFoundToo() throws IOException {
        try (SocketChannel caller = SocketChannel.open(StandardProtocolFamily.INET)) {
            caller.connect(listener.getLocalSocketAddress());
            try (Socket called = listener.accept()) {
                assertEquals(PeerUser.SAME, ask(own, called).get());
            }
        }
    }

    /** The kernel shows such a socket as root's. Anybody could send requests and close at once. */
    @Test
    void aClosedSocketIsNobodys() throws IOException {
        call().close();
        try (Socket called = listener.accept()) {
            assertEquals(PeerUser.UNKNOWN, ask(own, called).get());
            assertEquals(
                    PeerUser.UNKNOWN, ask(new SocketOwners(PROCESS, 0), called).get());
        }
    }

    @Test
    void theListenerOfANodeThatHasHungUpCanOnlySpeakAgainstIt() throws IOException {
        try (Socket caller = call()) {
            listener.accept().close();
            assertEquals(PeerUser.UNKNOWN, ask(own, caller).get());
            assertEquals(PeerUser.OTHER, ask(other, caller).get());
        }
    }

    @Test
    void oneReadingAnswersTheWaitingQuestionsAndNoLaterOne() throws IOException {
        try (Socket caller = call()) {
            Socket called = listener.accept();
            Supplier<PeerUser> first = ask(own, called);
            Supplier<PeerUser> second = ask(own, caller);
            assertEquals(PeerUser.SAME, first.get());
            called.close();
            assertEquals(PeerUser.SAME, second.get());
            assertEquals(PeerUser.UNKNOWN, ask(own, caller).get());
        }
    }

    /** Nothing connects to this address, which is reserved for documentation. */
    @Test
    void anotherMachineIsAnotherUser() {
        InetSocketAddress local = (InetSocketAddress) listener.getLocalSocketAddress();
        assertEquals(
                PeerUser.OTHER,
                own.ask(local, new InetSocketAddress("192.0.2.1", 16_379)).get());
    }

    @Test
    void aSystemThatListsNoSocketsIsNotAsked() throws IOException {
        assertEquals(Optional.empty(), SocketOwners.ofThisUser(folder));
        Files.writeString(Files.createDirectory(folder.resolve("net")).resolve("tcp"), "  sl  local_address\n");
        assertEquals(Optional.empty(), SocketOwners.ofThisUser(folder));
    }

    @Test
    void theIdThatStandsForAllUnmappedUsersProvesNothing() throws IOException {
        Files.writeString(folder.resolve("uid_map"), "         0     100000      65536\n");
        assertTrue(SocketOwners.isAmbiguous(folder, 65_534));
        assertFalse(SocketOwners.isAmbiguous(folder, 10_001));
        Files.writeString(folder.resolve("uid_map"), "         0          0 4294967295\n");
        assertFalse(SocketOwners.isAmbiguous(folder, 65_534));
    }
}
