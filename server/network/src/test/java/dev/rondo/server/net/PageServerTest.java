package dev.rondo.server.net;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.net.PageServer.Answer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Careless and hostile clients of the port for monitoring. */
@Timeout(60)
class PageServerTest {
    private final CompletableFuture<Answer> late = new CompletableFuture<>();
    private final PageServer server = new PageServer(
            Sockets.system(),
            Map.of(
                    "/page", query -> CompletableFuture.completedFuture(Answer.text(200, "accepts " + query.accept())),
                    "/late", query -> late,
                    "/broken",
                            query -> {
                                throw new IllegalStateException("on purpose");
                            }));
    private final List<Socket> sockets = new ArrayList<>();
    private int port;

    @BeforeEach
    void open() throws IOException {
        port = FreePorts.takeOne();
        server.open(List.of("127.0.0.1"), port);
    }

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        server.close();
    }

    private Socket send(String text) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    /** Everything until the server closes the connection. */
    private static String read(Socket socket) throws IOException {
        InputStream input = socket.getInputStream();
        return new String(input.readAllBytes(), StandardCharsets.UTF_8);
    }

    private void assertAnswer(String expected, String request) throws IOException {
        String answer = read(send(request));
        assertTrue(answer.startsWith("HTTP/1.1 " + expected), answer);
    }

    @Test
    void aPageIsSentOnceForEachConnection() throws IOException {
        String answer = read(send("GET /page?x=1 HTTP/1.1\r\nAccept: any\r\n\r\nGET /page HTTP/1.1\r\n\r\n"));
        assertTrue(answer.startsWith("HTTP/1.1 200 OK\r\n"), answer);
        assertTrue(answer.endsWith("\r\n\r\naccepts any\n"), answer);
        assertTrue(read(send("HEAD /page HTTP/1.0\r\n\r\n")).endsWith("\r\n\r\n"));
        assertEquals(0, server.refused());
    }

    @Test
    void otherRequestsAreRefusedAndCounted() throws IOException {
        assertAnswer("404 ", "GET / HTTP/1.1\r\n\r\n");
        assertAnswer("405 ", "POST /page HTTP/1.1\r\nContent-Length: 3\r\n\r\nabc");
        assertAnswer("400 ", "*1\r\n$4\r\nPING\r\n\r\n");
        assertAnswer("400 ", "GET /" + "x".repeat(2000) + " HTTP/1.1\r\n\r\n");
        assertAnswer("400 ", "GET /page HTTP/1.1\r\nA: " + "x".repeat(9000) + "\r\n\r\n");
        assertEquals(5, server.refused());
        assertAnswer("500 ", "GET /broken HTTP/1.1\r\n\r\n");
    }

    @Test
    void aFloodDoesNotEndTheWaitingRequestOfAnotherHost() throws IOException {
        Socket waiting = send("GET /late HTTP/1.1\r\n\r\n");
        for (int i = 0; i < 40; i++) {
            sockets.add(new Socket(
                    InetAddress.getLoopbackAddress(), port, InetAddress.getByAddress(new byte[] {127, 0, 0, 2}), 0));
        }
        await().until(() -> server.refused() > 0);
        late.complete(Answer.text(200, "at last"));
        assertTrue(read(waiting).endsWith("at last\n"));
    }

    @Test
    void whoHoldsConnectionsOpenDoesNotKeepOthersOut() throws IOException {
        for (int i = 0; i < 100; i++) {
            send("GET /page HTTP/1.1\r\nAccept: ");
        }
        assertAnswer("200 ", "GET /page HTTP/1.1\r\n\r\n");
        await().until(() -> server.refused() >= 60);
    }
}
