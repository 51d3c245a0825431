package dev.rondo.compat.clients.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.clients.changes.Row.Timing;
import dev.rondo.compat.clients.changes.uses.JedisUses;
import dev.rondo.compat.clients.changes.uses.LettuceUses;
import dev.rondo.compat.clients.changes.uses.RedissonUses;
import dev.rondo.compat.clients.changes.uses.SpringOnJedisUses;
import dev.rondo.compat.clients.changes.uses.SpringOnLettuceUses;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/**
 * Runs the table of the manual's page on clients. All its rows go through a restart, a join, a removal and a crash,
 * with new clients for each. No outcome may be worse than the table says. The test prints each one that is not "ok".
 * The system property {@code rondo.rows} chooses rows by a regular expression, such as {@code Redisson.*}.
 */
@Tag("alone") // the clients have timeouts of 2 s
class ClusterChangesIT {
    /** How long a node is away, and how long clients have to notice a change. Redisson looks every 5 s. */
    private static final long LOOK_S = 6;
    /** How long a use may still fail after that. Lettuce waits up to 30 s between two attempts to reconnect. */
    private static final long RECOVERY_S = 35;
    /**
     * How long the test watches a use that is known to fail, after all others have ended and left it the processors.
     * It must not give incomplete answers meanwhile.
     */
    private static final long WATCH_S = 2;

    private static final long CLOSE_S = 3;

    private static final OlderLibraries JEDIS_5 = new OlderLibraries("jedis-5");
    private static final OlderLibraries SPRING_BOOT_3 =
            new OlderLibraries("jedis-6", "lettuce-6", "spring-data-redis-3", "spring-data-commons-3");

    private final List<Row> rows;
    private final List<String> disagreements = new ArrayList<>();

    ClusterChangesIT() throws Exception {
        rows = Row.ofManual().stream()
                .filter(row -> row.toString().matches(System.getProperty("rondo.rows", ".*")))
                .toList();
        assertFalse(rows.isEmpty());
    }

    /**
     * A thread of Jedis can end with an exception when a pipeline loses a node. The row of that client tells the
     * outcome. Awaitility would throw the exception in whichever thread waits for the cluster.
     */
    @BeforeAll
    static void leaveTheThreadsOfClientsAlone() {
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
    }

    @AfterAll
    static void watchAllThreadsAgain() {
        Awaitility.catchUncaughtExceptionsByDefault();
    }

    @Test
    void clientsGetThroughChangesAsTheManualSays() throws Exception {
        try (ChangingCluster cluster = new ChangingRondo("async")) {
            runTable(cluster);
        }
    }

    @Test
    @Tag("soak")
    void theyDoSoInModeRaftToo() throws Exception {
        try (ChangingCluster cluster = new ChangingRondo("raft")) {
            runTable(cluster);
        }
    }

    @Test
    @Tag("soak")
    @Tag("valkey")
    void theManualIsFairToValkey() throws Exception {
        try (ChangingCluster cluster = new ChangingValkey()) {
            runTable(cluster);
        }
    }

    private static Use.Library library(String client) {
        boolean hasSettings = client.endsWith(", set up");
        return switch (client.replace(", set up", "")) {
            case "Jedis 5" -> JEDIS_5.load(JedisUses.class, hasSettings);
            case "Jedis 8" -> new JedisUses(hasSettings);
            case "Lettuce 6" -> SPRING_BOOT_3.load(LettuceUses.class, hasSettings);
            case "Lettuce 7" -> new LettuceUses(hasSettings);
            case "Redisson 4" -> new RedissonUses(hasSettings);
            case "Spring 3, Jedis 6" -> SPRING_BOOT_3.load(SpringOnJedisUses.class);
            case "Spring 4, Jedis 8" -> new SpringOnJedisUses();
            case "Spring 3, Lettuce 6" -> SPRING_BOOT_3.load(SpringOnLettuceUses.class, hasSettings);
            default -> throw new IllegalArgumentException("unknown client: " + client);
        };
    }

    private void runTable(ChangingCluster cluster) throws Exception {
        try (RedisClusterClient redis = RedisClusterClient.create(
                Set.of(new HostAndPort("127.0.0.1", cluster.ports().get(0))))) {
            Use.LASTING_KEYS.forEach(key -> redis.set(key, key));
        }
        for (Change change : Change.values()) {
            Map<Row, Application> running = new LinkedHashMap<>();
            try {
                run(change, cluster, timing -> open(timing, cluster, change, running));
                judge(running, cluster, change);
            } finally {
                close(running.values());
            }
        }
        assertEquals("", String.join("\n", disagreements));
    }

    /** An error or a hang of a client at its end says nothing about the cluster. */
    private static void close(Collection<Application> applications) {
        CompletableFuture.allOf(applications.stream().map(Application::close).toArray(CompletableFuture[]::new))
                .exceptionally(error -> null)
                .completeOnTimeout(null, CLOSE_S, TimeUnit.SECONDS)
                .join();
    }

    private interface Clients {
        void open(Timing timing) throws Exception;
    }

    private static void run(Change change, ChangingCluster cluster, Clients clients) throws Exception {
        clients.open(Timing.AFTER);
        clients.open(Timing.ALWAYS);
        switch (change) {
            case RESTART -> {
                cluster.stopNode();
                clients.open(Timing.LATE);
                TimeUnit.SECONDS.sleep(LOOK_S);
                cluster.startNode();
            }
            case JOIN -> {
                clients.open(Timing.LATE);
                cluster.addNode();
            }
            case REMOVAL -> {
                cluster.removeNode();
                clients.open(Timing.LATE);
            }
            case CRASH -> {
                cluster.killNode();
                clients.open(Timing.LATE);
            }
        }
        TimeUnit.SECONDS.sleep(LOOK_S);
    }

    private void open(Timing timing, ChangingCluster cluster, Change change, Map<Row, Application> running)
            throws Exception {
        for (Row row : rows) {
            if (row.timing() != timing || !cluster.canDisagree(row, change)) {
                continue;
            }
            Use use = library(row.client()).open(row.action(), cluster.ports(), change + ":" + rows.indexOf(row) + ":");
            Application application =
                    new Application(row.toString(), use, change == Change.CRASH && cluster.isAsynchronous());
            running.put(row, application);
            if (timing == Timing.ALWAYS) {
                application.start();
                assertTrue(application.awaitFirstRound(), row + " hangs before the change");
                assertEquals("", application.cause(), row + " before the change");
            }
        }
    }

    private void judge(Map<Row, Application> running, ChangingCluster cluster, Change change)
            throws InterruptedException {
        System.out.println(change + " is over");
        running.values().forEach(Application::settled);
        Map<Boolean, List<Row>> byFailure = running.keySet().stream()
                .collect(Collectors.partitioningBy(
                        row -> cluster.documented(row, change).compareTo(Outcome.FAILS) >= 0));
        judge(byFailure.get(false), RECOVERY_S, running, cluster, change);
        judge(byFailure.get(true), WATCH_S, running, cluster, change);
    }

    private void judge(
            List<Row> some, long waitS, Map<Row, Application> running, ChangingCluster cluster, Change change)
            throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitS);
        for (Row row : some) {
            Application application = running.get(row);
            Outcome outcome = application.awaitOutcome(deadlineNs);
            String line = change + " | " + row + " | " + outcome + " | " + application.cause();
            if (outcome != Outcome.OK) {
                System.out.println(line);
            }
            if (!cluster.agrees(row, change, outcome)) {
                disagreements.add(outcome == Outcome.FAILS ? line + evidenceOfHang(application, cluster) : line);
            }
        }
    }

    /** Tells a request that waits in the client from one that waits in a node. */
    private static String evidenceOfHang(Application application, ChangingCluster cluster) {
        StringBuilder text = new StringBuilder("\n" + application.stack());
        for (int port : cluster.ports()) {
            try (RespConnection node = RespConnection.to(port)) {
                text.append("\nThe node at ")
                        .append(port)
                        .append(":\n")
                        .append(node.command("CLUSTER", "NODES").asText());
                node.command("CLIENT", "LIST")
                        .asText()
                        .lines()
                        .filter(line ->
                                !line.contains(" qbuf=0 ") || !line.contains(" omem=0 ") || line.contains("Lettuce"))
                        .forEach(line -> text.append(line).append('\n'));
            }
        }
        return text.toString();
    }
}
