package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.WireClient;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What an event loop writes for nearly every request of a long pipeline has cache lines of its own. No other loop
 * writes it, and it has padding: {@code @Contended} for fields, {@code Padding} for arrays.
 *
 * <p>The test sees only the code of the server. It misses constructors, static fields, monitors, and what the JDK or
 * Netty write: collections, {@code VarHandle}s, {@code Arrays.fill}, and atomic variables other than simple counters.
 */
class FalseSharingTest {
    private static final int PIPELINE = 1000;
    private static final int REQUESTS = 8000; // for each loop
    /**
     * One write for each batch of 32 requests is just above this limit. What is written for each read of a socket stays
     * below it. So do slots and entries, because each request has another key.
     */
    private static final int MAX_WRITES = REQUESTS / 32;

    private static Class<?> clusterType;
    private static AutoCloseable cluster;
    private static int port;

    @BeforeAll
    static void start() throws ReflectiveOperationException {
        clusterType = new WriteReportingLoader().loadClass(LocalCluster.class.getName());
        cluster = start(1, "io-threads 2", "maxmemory 1gb", "notify-keyspace-events KEAnm");
        port = portOf(cluster);
    }

    private static AutoCloseable start(int nodes, String... directives) throws ReflectiveOperationException {
        return (AutoCloseable)
                clusterType.getMethod("start", int.class, String[].class).invoke(null, nodes, directives);
    }

    private static int portOf(AutoCloseable started) throws ReflectiveOperationException {
        String address = (String) clusterType.getMethod("address").invoke(started);
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
        Writes.forget();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET string:# value",
                "GET string:#",
                "SET string:# value EX 1000",
                "SETEX string:# 1000 value",
                "INCR counter:#",
                "HSET hash:# field value",
                "LPUSH list:# element",
                "GET missing:#",
                "PEXPIRE counter:# 1000000"
            })
    void whatALoopWritesForEachRequestHasCacheLinesOfItsOwn(String requests) {
        assertNothingIsShared(port, requests, false);
    }

    /** The writes to the tally are spread over a thousand cache lines, like those to the slots themselves. */
    @ParameterizedTest
    @ValueSource(strings = {"SET brief:# value EX 1000;DEL brief:#", "SADD set:# member;SREM set:# member"})
    void creatingAndDeletingKeysSharesOnlyTheTally(String requests) {
        Set<String> faults = faultsOf(port, requests, false);
        faults.removeIf(fault -> fault.startsWith("SlotTally."));
        assertEquals("", String.join("\n", faults));
    }

    @Test
    void errorRepliesShareNothing() {
        assertNothingIsShared(port, "SET string:# value EX never", true);
    }

    @Test
    void redirectsShareNothing() throws Exception {
        try (AutoCloseable two = start(2, "io-threads 2", "replicas 0")) {
            assertNothingIsShared(portOf(two), "GET key:#", true);
        }
    }

    private static void assertNothingIsShared(int port, String requests, boolean mayFail) {
        assertEquals("", String.join("\n", faultsOf(port, requests, mayFail)));
    }

    /** Sends requests, which semicolons separate, with many numbers in the place of "#". */
    private static Set<String> faultsOf(int port, String requests, boolean mayFail) {
        try (WireClient first = WireClient.to(port);
                WireClient second = WireClient.to(port)) { // the loops take connections in turns
            send(requests, mayFail, List.of(first)); // creates the keys
            Writes.forget();

            send(requests, mayFail, List.of(first, second));

            assertEquals(2, Writes.busyLoops(MAX_WRITES));
            return Writes.faults(MAX_WRITES);
        }
    }

    private static void send(String requests, boolean mayFail, List<WireClient> clients) {
        String[] inTurns = requests.split(";");
        for (int sent = 0; sent < REQUESTS; sent += PIPELINE) {
            ByteArrayOutputStream pipeline = new ByteArrayOutputStream();
            for (int i = sent; i < sent + PIPELINE; i++) {
                String request = inTurns[i % inTurns.length].replace("#", Integer.toString(i / inTurns.length));
                pipeline.writeBytes(WireClient.request(request.split(" ")));
            }
            for (WireClient client : clients) {
                client.sendRaw(pipeline.toByteArray());
                for (int i = 0; i < PIPELINE; i++) {
                    assertFalse(client.read() instanceof WireClient.Err && !mayFail);
                }
            }
        }
    }
}
