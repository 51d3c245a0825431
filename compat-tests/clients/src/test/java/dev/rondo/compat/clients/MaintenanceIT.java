package dev.rondo.compat.clients;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.HaProxy;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Planned work on a replicated server, under job queues with default settings. It prints what they lose. */
@Tag("soak")
@Tag("alone")
@Tag("applications")
@Tag("node")
@Tag("python")
@Tag("haproxy")
class MaintenanceIT {
    private static final int JOBS_PER_EVENT = 250;

    private static RondoGroup startGroup() {
        return RondoGroup.start(3, port -> List.of("--metrics-port", Integer.toString(HaProxy.metricsPort(port))));
    }

    private static JobQueue.Damage underLoad(Library library, int port, int events, Runnable event) throws IOException {
        try (JobQueue queue = (JobQueue) library.start(port)) {
            int furtherWorkers = library == Library.SIDEKIQ ? 0 : 1; // Sidekiq has ten threads
            return queue.underLoad(furtherWorkers, events, JOBS_PER_EVENT, event);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CELERY", "SIDEKIQ", "BULLMQ"})
    void tenFailoversLoseAndDoubleNoJob(Library library) throws IOException {
        try (RondoGroup group = startGroup()) {
            assertEquals(
                    new JobQueue.Damage(0, 0),
                    underLoad(library, group.replicas().get(0).port(), 10, group::failOver));
        }
    }

    private static void restart(RondoGroup group, ServerProcess node) {
        assertEquals(0, node.stop());
        group.restart(node);
        group.awaitWhole();
    }

    @ParameterizedTest
    @EnumSource(names = {"CELERY", "SIDEKIQ", "BULLMQ"})
    void workersGoOnThroughRollingRestartsBehindHaProxy(Library library) throws IOException {
        try (RondoGroup group = startGroup();
                ServerProcess proxy = HaProxy.start(group.nodes())) {
            AtomicInteger restarts = new AtomicInteger();

            JobQueue.Damage damage = underLoad(
                    library, proxy.port(), 6, () -> restart(group, group.nodes().get(restarts.getAndIncrement() % 3)));

            System.out.printf(
                    "%s, of %d jobs in two rolling restarts: %s%n", library.title, 6 * JOBS_PER_EVENT, damage);
            assertTrue(damage.lost() < JOBS_PER_EVENT, () -> "the workers have stopped: " + damage);
        }
    }

    @Test
    void behindHaProxyAConnectionClosesOnlyWhenItsOwnNodeStops() throws IOException {
        try (RondoGroup group = startGroup();
                ServerProcess proxy = HaProxy.start(group.nodes())) {
            for (ServerProcess node : List.of(
                    group.primary(), group.replicas().get(0), group.replicas().get(1))) {
                List<RespConnection> own = new ArrayList<>();
                List<RespConnection> others = new ArrayList<>();
                await().atMost(Duration.ofSeconds(30)).pollInSameThread().until(() -> {
                    RespConnection client = proxy.connect();
                    boolean isOwn =
                            client.command("CLIENT", "INFO").asText().contains("laddr=127.0.0.1:" + node.port());
                    (isOwn ? own : others).add(client);
                    return own.size() >= 3 && others.size() >= 6;
                });

                assertEquals(0, node.stop());

                own.forEach(client -> assertTrue(client.isClosedByServer()));
                others.forEach(
                        client -> assertFalse(client.command("INCR", "count").isError()));
                for (int i = 0; i < 6; i++) {
                    assertFalse(proxy.ask("INCR", "count").isError(), "a new connection");
                }
                Stream.concat(own.stream(), others.stream()).forEach(RespConnection::close);
                group.restart(node);
                group.awaitWhole();
            }
        }
    }
}
