package dev.rondo.compat.clients;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Raw connections at all nodes of a replicated server. None of them connects again or repeats a request. */
class PlannedSwitchIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int PIPELINE = 20;
    private static final String END = "end";
    private static final int STORM_CLIENTS = 4000;
    private static final int STORM_TIMEOUT_MS = 2000;

    private final List<RespConnection> clients = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean isOver;

    @AfterEach
    void end() {
        isOver = true;
        threads.shutdownNow();
        clients.forEach(RespConnection::close);
    }

    private RespConnection connect(ServerProcess node, String... commands) {
        RespConnection client = node.connect();
        clients.add(client);
        for (String command : commands) {
            assertFalse(client.command(command.split(" ", -1)).isError(), command);
        }
        return client;
    }

    /** Counts in pipelines, and publishes each count. Returns the last one. */
    private long write(RespConnection client, String key) {
        long count = 0;
        while (!isOver) {
            client.sendRaw(
                    ("INCR " + key + "\r\n").repeat(PIPELINE) + "PUBLISH " + key + " " + (count + PIPELINE) + "\r\n");
            for (int i = 0; i < PIPELINE; i++) {
                assertEquals(Reply.integer(++count), client.read());
            }
            assertEquals(Reply.integer(1), client.read());
        }
        client.command("PUBLISH", key, END);
        client.command("SET", key, END);
        return count;
    }

    /** Returns the last count that it has heard. */
    private static long listen(RespConnection subscriber) {
        long count = 0;
        while (true) {
            String message = subscriber.read().asTexts().get(2);
            if (message.equals(END)) {
                return count;
            }
            count += PIPELINE;
            assertEquals(Long.toString(count), message);
        }
    }

    /** Reads a key after each invalidation, until it has its last value. A lost invalidation ends in a timeout. */
    private static void cache(RespConnection client, String key) {
        while (true) {
            boolean isStale = false;
            Reply value = client.command("GET", key);
            for (; value.type() == Reply.Type.PUSH; value = client.read()) {
                isStale = true;
            }
            if (value.equals(Reply.bulk(END))) {
                return;
            }
            if (!isStale) {
                assertEquals(Reply.Type.PUSH, client.read().type());
            }
        }
    }

    /** The clients of one node. Each works with a key that a client of the next node writes. */
    private record Clients(
            Future<Long> writer,
            Future<Long> listener,
            Future<?> cache,
            RespConnection inMulti,
            RespConnection blocked) {}

    private Clients start(ServerProcess node, ServerProcess next, String key) {
        RespConnection subscriber = connect(node, "SUBSCRIBE " + key);
        RespConnection cache = connect(node, "HELLO 3", "SELECT 3", "CLIENT TRACKING ON");
        RespConnection writer = connect(next, "AUTH app pw", "SELECT 3");
        RespConnection blocked = connect(node);
        blocked.sendRaw("BLPOP " + key + " 0\r\n");
        return new Clients(
                threads.submit(() -> write(writer, key)),
                threads.submit(() -> listen(subscriber)),
                threads.submit(() -> cache(cache, key)),
                connect(node, "MULTI", "RPUSH " + key + " job"),
                blocked);
    }

    @Test
    void twentySwitchesUnderLoadCloseNoConnectionAndLoseNothing() throws Exception {
        try (RondoGroup group = RondoGroup.start(3, "--cluster-secret", "the-links-use-tls-too")) {
            List<ServerProcess> nodes = group.nodes();
            connect(group.primary(), "ACL SETUSER app on >pw ~* &* +@all -@admin");
            List<Clients> all = IntStream.range(0, 3)
                    .mapToObj(i -> start(nodes.get(i), nodes.get((i + 1) % 3), "key" + i))
                    .toList();

            for (int i = 0; i < 20; i++) {
                group.failOver();
            }
            isOver = true;

            for (ServerProcess node : nodes) {
                String info = connect(node, "RONDO LOCAL")
                        .command("INFO", "replication")
                        .asText();
                assertTrue(info.contains("relay_lost_sessions:0\r"), () -> info + node.tail());
            }
            for (Clients each : all) {
                long count = each.writer.get();
                assertTrue(count > 0);
                assertEquals(count, each.listener.get());
                each.cache.get();
                assertEquals(
                        List.of(Reply.integer(1)), each.inMulti.command("EXEC").asList());
                assertEquals("job", each.blocked.read().asTexts().get(1));
            }
        }
    }

    /** Returns the next cursor. */
    private static String scanOnce(RespConnection client, String request, String cursor, Set<String> found) {
        List<Reply> halves =
                client.command(request.replace("CURSOR", cursor).split(" ", -1)).asList();
        found.addAll(halves.get(1).asTexts());
        return halves.get(0).asText();
    }

    /** It needs real processes, because each one orders its hash tables in its own way. */
    @Test
    void scansMissNothingAcrossASwitch() {
        try (RondoGroup group = RondoGroup.start(3)) {
            RespConnection client = connect(group.replicas().get(0));
            Set<String> names =
                    IntStream.range(0, 1000).mapToObj(i -> "{a}" + i).collect(Collectors.toSet());
            for (String name : names) {
                client.command("SET", name, "1");
                client.command("SADD", "set", name);
                client.command("HSET", "hash", name, "long".repeat(20));
                client.command("ZADD", "zset", "1", name);
            }
            for (String scan : List.of("SCAN", "SSCAN set", "HSCAN hash", "ZSCAN zset")) {
                String request = scan + " CURSOR COUNT 400";
                Set<String> found = new HashSet<>();
                String cursor = scanOnce(client, request, "0", found);
                assertFalse(found.containsAll(names), scan);

                group.failOver();

                while (!cursor.equals("0")) {
                    cursor = scanOnce(client, request, cursor, found);
                }
                assertTrue(found.containsAll(names), scan);
            }
        }
    }

    // ---- many new clients ----

    /** Lets all clients connect at once. One without a reply after 2 s tries again, as a pool of Jedis does. */
    private void storm(List<ServerProcess> nodes, int size) {
        long beganAtNs = System.nanoTime();
        AtomicInteger missing = new AtomicInteger(size);
        await().atMost(PATIENCE).pollInSameThread().pollDelay(Duration.ZERO).until(() -> {
            List<RespConnection> round = IntStream.range(0, missing.get())
                    .mapToObj(i -> nodes.get(i % nodes.size()).connect())
                    .toList();
            round.forEach(client -> client.sendRaw("PING\r\n"));
            long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STORM_TIMEOUT_MS);
            for (RespConnection client : round) {
                int restMs = (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(endNs - System.nanoTime()));
                if (client.hasMore(restMs) && client.read().equals(Reply.status("PONG"))) {
                    clients.add(client);
                    missing.decrementAndGet();
                } else {
                    client.close();
                }
            }
            return missing.get() == 0;
        });
        System.out.printf("%d clients were served in %d ms%n", size, (System.nanoTime() - beganAtNs) / 1_000_000);
        clients.forEach(RespConnection::close);
        clients.clear();
    }

    @Test
    @Tag("soak")
    void thousandsOfClientsAtTheReplicasAreServedAlsoRightAfterAKill() {
        try (RondoGroup group =
                RondoGroup.start(3, "--cluster-secret", "the-links-use-tls-too", "--maxclients", "15000")) {
            List<ServerProcess> replicas = group.replicas();
            storm(replicas, STORM_CLIENTS);
            storm(replicas, 3 * STORM_CLIENTS);

            group.primary().kill();

            storm(replicas, STORM_CLIENTS);
        }
    }

    @Test
    @Tag("soak")
    void aRelayedClientCostsOneFile() {
        List<String> commandLine = new ArrayList<>(List.of("prlimit", "--nofile=1024"));
        commandLine.addAll(RondoNodes.commandLine());
        try (RondoGroup group = RondoGroup.startOf(commandLine, 3, port -> List.of("--maxclients", "768"))) {
            ServerProcess replica = group.replicas().get(0);
            for (int i = 0; i < 768; i++) {
                connect(replica, "PING");
            }
        }
    }
}
