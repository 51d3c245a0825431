package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.resp.Ascii;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When requests leave, and how replies are passed on. */
@Timeout(60)
class UpstreamTest implements Upstream.Events {
    private static final String TOO_LARGE = "too large";
    private static final int MANY = 1000;
    private static final int PING_BYTES = "*1\r\n$4\r\nPING\r\n".length();

    private final EventLoopGroup loops = Sockets.system().newLoops("test", 1);
    private final EventLoop loop = loops.next();
    private final CompletableFuture<Void> connected = new CompletableFuture<>();
    private final CompletableFuture<Long> unsent = new CompletableFuture<>();
    private final BlockingQueue<String> replies = new LinkedBlockingQueue<>();
    private Upstream upstream;
    private Socket server;

    @BeforeEach
    void connect() throws Exception {
        try (ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            upstream = Upstream.open(loop, new Endpoint("127.0.0.1", listening.getLocalPort(), null), 1024, this);
            server = listening.accept();
            server.setSoTimeout(20_000);
        }
        connected.get();
    }

    @AfterEach
    void close() throws IOException {
        server.close();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Override
    public void connected() {
        connected.complete(null);
    }

    @Override
    public void replied(byte[] bytes, int from, int to) {
        replies.add(Ascii.string(Arrays.copyOfRange(bytes, from, to)));
    }

    @Override
    public void replyIsTooLarge() {
        replies.add(TOO_LARGE);
    }

    @Override
    public void closed(String reason, long count) {
        unsent.complete(count);
    }

    private void ping(int times) {
        for (int i = 0; i < times; i++) {
            upstream.send(Ascii.bytes("PING"));
        }
    }

    @Test
    void fullGroupsLeaveAtOnceAndTheRestWaitsForReplies() throws Exception {
        int full = MANY / Upstream.GROUP_REQUESTS * Upstream.GROUP_REQUESTS;
        byte[] received = loop.submit(() -> {
                    ping(MANY);
                    return server.getInputStream().readNBytes(full * PING_BYTES);
                })
                .get();
        assertEquals(full * PING_BYTES, received.length);
        loop.execute(() -> upstream.close("enough"));
        assertEquals(MANY - full, unsent.get());
    }

    @Test
    void aWriteThatFailsIsReportedOnlyAfterSendHasReturned() throws Exception {
        boolean wasReportedAtOnce = loop.submit(() -> {
                    server.setSoLinger(true, 0);
                    server.close();
                    ping(MANY);
                    return unsent.isDone();
                })
                .get();
        assertFalse(wasReportedAtOnce);
        unsent.get();
    }

    @Test
    void requestsLeaveInTheirOwnRound() throws Exception {
        pingAndCloseAfterTheRound(2);
        assertEquals(0, unsent.get());
    }

    private void pingAndCloseAfterTheRound(int times) {
        loop.execute(() -> {
            ping(times);
            loop.execute(() -> upstream.close("enough"));
        });
    }

    @Test
    void aGroupThatStopsGrowingLeavesWithoutAnyOtherEvent() throws Exception {
        loop.execute(() -> ping(2));
        assertEquals(2 * PING_BYTES, server.getInputStream().readNBytes(2 * PING_BYTES).length);
    }

    @Test
    void aReplyThatIsTooLargeIsSkipped() throws Exception {
        String element = "$1000\r\n" + "x".repeat(1000) + "\r\n";
        for (String large : List.of("*300\r\n" + element.repeat(300), "$300000\r\n" + "x".repeat(300_000) + "\r\n")) {
            server.getOutputStream().write(Ascii.bytes(":1\r\n" + large + ":2\r\n"));
            assertEquals(
                    List.of(":1\r\n", TOO_LARGE, ":2\r\n"), List.of(replies.take(), replies.take(), replies.take()));
        }
    }

    @Test
    void itIsNotWritableWhileTheServerDoesNotRead() throws Exception {
        byte[] request = new byte[100];
        int requestBytes = "*1\r\n$100\r\n\r\n".length() + request.length;
        int mostRequests = 1_000_000;
        int sent = loop.submit(() -> {
                    int count = 0;
                    for (; upstream.isWritable() && count < mostRequests; count++) {
                        upstream.send(request);
                    }
                    return count;
                })
                .get();
        assertTrue(sent > 0 && sent < mostRequests, sent + " requests");
        server.getInputStream().skipNBytes((long) (sent - Upstream.GROUP_REQUESTS) * requestBytes);
        assertTrue(loop.submit(upstream::isWritable).get());
    }
}
