package dev.rondo.server.net;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.PlainNode;
import dev.rondo.server.RondoServer;
import dev.rondo.server.WireClient;
import dev.rondo.server.config.StartException;
import dev.rondo.server.resp.Ascii;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the clients of a cluster node see at the end of its orderly stop. */
@Timeout(120)
@Tag("slow")
class LastRepliesTest {
    /** A client that gets no reply repeats its request, and then the request runs twice. */
    @Test
    void requestsThatWereReadAreAnswered() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(1, "enable-debug-command yes");
                WireClient client = WireClient.to(cluster.nodes().get(0).port());
                WireClient blocked = WireClient.to(cluster.nodes().get(0).port())) {
            blocked.send("BLPOP", "list", "0");
            await().until(() -> String.valueOf(client.call("INFO", "clients")).contains("blocked_clients:1"));
            client.sendRaw(Ascii.bytes("PING\r\nDEBUG SLEEP 0.3\r\nINCR a\r\n"));
            assertEquals("PONG", client.read());
            cluster.nodes().get(0).close();
            assertEquals("OK", client.read());
            assertEquals(1L, client.read());
            assertTrue(client.isClosedByServer());
            assertTrue(blocked.isClosedByServer());
        }
    }

    /**
     * The test sets the node's clock, so late that no redirect is recent. So only the connection keeps the node. The
     * node first reads this clock when its handover is over. INFO can't tell that: a Raft leader stops serving when it
     * begins a transfer, and serves again if the successor is late.
     */
    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    void aClientThatHasNotAskedDuringTheHandoverIsStillRedirected(String mode) throws StartException {
        AtomicLong nowNs = new AtomicLong(System.nanoTime() + TimeUnit.HOURS.toNanos(1));
        AtomicBoolean hasHandedOver = new AtomicBoolean();
        LongSupplier clock = () -> {
            long now = nowNs.get();
            hasHandedOver.set(true);
            return now;
        };
        try (LocalCluster cluster = PlainNode.clusterWithRedirectTime(clock, 3, "commit-mode " + mode)) {
            RondoServer leaver = cluster.primaryOf("key");
            try (WireClient client = WireClient.to(leaver.port())) {
                assertEquals("OK", client.call("SET", "key", "value"));
                CompletableFuture<Void> stopped = CompletableFuture.runAsync(leaver::close);
                try {
                    await().atMost(Duration.ofSeconds(60)).untilTrue(hasHandedOver);
                    assertRedirectedForHalfASecond(client, nowNs);
                } finally {
                    await().atMost(Duration.ofSeconds(60)).until(() -> {
                        nowNs.addAndGet(TimeUnit.SECONDS.toNanos(1));
                        return stopped.isDone();
                    });
                }
                stopped.join();
            }
        }
    }

    /**
     * Clients take a closed connection for a failure, and wait before they try again. The node's clock starts when the
     * node first reads it. It then advances only to the last request, so a slow test can't look like a quiet client.
     */
    @Test
    void aNodeThatHasHandedOverRedirectsClientsUntilTheyHaveLearntTheWay() throws StartException {
        AtomicReference<Long> nowNs = new AtomicReference<>();
        LongSupplier clock = () -> nowNs.updateAndGet(now -> now == null ? System.nanoTime() : now);
        try (LocalCluster cluster = PlainNode.clusterWithRedirectTime(clock, 3);
                WireClient client = WireClient.to(cluster.primaryOf("key").port())) {
            assertEquals("OK", client.call("SET", "key", "value"));
            CompletableFuture<Void> stopped = CompletableFuture.runAsync(cluster.primaryOf("key")::close);
            try {
                await().atMost(Duration.ofSeconds(60)).until(() -> {
                    Object reply = client.call("GET", "key");
                    assertTrue("value".equals(reply) || isRedirect(reply), String.valueOf(reply));
                    return nowNs.get() != null;
                });
                long endNs = nowNs.get() + TimeUnit.SECONDS.toNanos(1); // twice as long as it waits without requests
                while (nowNs.get() < endNs) {
                    long askedNs = System.nanoTime();
                    assertTrue(isRedirect(client.call("GET", "key")));
                    nowNs.set(Math.min(askedNs, endNs));
                    assertTrue(client.isSilentFor(100));
                }
            } finally {
                nowNs.set(System.nanoTime() + TimeUnit.SECONDS.toNanos(1));
            }
            stopped.orTimeout(60, TimeUnit.SECONDS).join();
        }
    }

    private static boolean isRedirect(Object reply) {
        return reply instanceof WireClient.Err error && error.text().startsWith("MOVED ");
    }

    private static void assertRedirectedForHalfASecond(WireClient client, AtomicLong nowNs) {
        for (int i = 0; i < 5; i++) {
            nowNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(99));
            assertTrue(client.isSilentFor(100)); // gives a node that does not wait the time to close
            Object reply = client.call("GET", "key");
            assertTrue(isRedirect(reply), String.valueOf(reply));
        }
    }
}
