package dev.rondo.server.bootstrap;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainNode;
import dev.rondo.server.RondoServer;
import dev.rondo.server.WireClient;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.net.FreePorts;
import dev.rondo.server.net.tls.TestAuthority;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Asks nodes as Prometheus and Kubernetes do. */
@Timeout(120)
@Tag("slow")
class MonitoringTest {
    private static final Path DASHBOARD = Path.of("../..", "examples", "monitoring", "grafana-dashboard.json");
    private static final Path ALERTS = Path.of("../..", "examples", "monitoring", "alerts.yml");
    private static final Path MANUAL = Path.of("../docs", "reference", "metrics.md");
    private static final Pattern METRIC = Pattern.compile("\\b(rondo|jvm|process)_[a-z0-9_]*[a-z0-9]");

    private final HttpClient http = HttpClient.newHttpClient();

    private HttpResponse<String> get(int port, String path, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
        try {
            return http.send(
                    (headers.length == 0 ? request : request.headers(headers)).build(),
                    HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static boolean has(String metrics, String line) {
        return metrics.lines().anyMatch(line::equals);
    }

    @Test
    void prometheusReadsWhatClientsHaveDone() throws IOException {
        int port = PlainNode.freePort();
        try (PlainNode node = new PlainNode("metrics-port", Integer.toString(port))) {
            WireClient client = node.connect();
            client.call("SET", "a", "1");
            client.call("GET", "a");
            client.call("GET", "b");
            client.call("INCR", "a", "b");
            client.call("LPUSH", "a", "b");
            String metrics = get(port, "/metrics").body();
            assertTrue(has(metrics, "rondo_commands_total{command=\"get\"} 2.0"), metrics);
            assertTrue(has(metrics, "rondo_commands_rejected_total{command=\"incr\"} 1.0"), metrics);
            assertTrue(has(metrics, "rondo_commands_failed_total{command=\"lpush\"} 1.0"), metrics);
            assertTrue(has(metrics, "rondo_command_duration_seconds_bucket{command=\"get\",le=\"+Inf\"} 2"), metrics);
            assertTrue(has(metrics, "rondo_keyspace_hits_total 1.0"), metrics);
            assertTrue(has(metrics, "rondo_keyspace_misses_total 1.0"), metrics);
            assertTrue(has(metrics, "rondo_keys{database=\"0\"} 1.0"), metrics);
            assertTrue(has(metrics, "rondo_clients_connected 1.0"), metrics);

            HttpResponse<String> openMetrics =
                    get(port, "/metrics", "Accept", "application/openmetrics-text;version=1.0.0,text/plain;q=0.1");
            assertTrue(openMetrics.body().endsWith("# EOF\n"));
            assertTrue(openMetrics
                    .headers()
                    .firstValue("Content-Type")
                    .orElse("")
                    .startsWith("application/openmetrics-text"));
            String binary = "application/vnd.google.protobuf;encoding=delimited,text/plain;q=0.5"; // not offered
            assertTrue(get(port, "/metrics", "Accept", binary).body().startsWith("# HELP"));
            assertEquals(200, get(port, "/live").statusCode());
            assertEquals(200, get(port, "/ready").statusCode());
        }
    }

    @Test
    void aLogThatCannotBeginIsEnabledAsInInfo(@TempDir Path folder) throws Exception {
        Files.createFile(folder.resolve("appendonlydir"));
        int port = PlainNode.freePort();
        try (RondoServer server = PlainNode.on(folder, "metrics-port", Integer.toString(port));
                WireClient client = WireClient.to(server.port())) {
            assertTrue(has(get(port, "/metrics").body(), "rondo_aof_enabled 0.0"));
            client.call("CONFIG", "SET", "appendonly", "yes");
            assertTrue(client.call("INFO", "persistence").toString().contains("aof_enabled:1"));
            await().until(() -> has(get(port, "/metrics").body(), "rondo_aof_enabled 1.0"));
            client.call("CONFIG", "SET", "appendonly", "no");
            await().until(() -> has(get(port, "/metrics").body(), "rondo_aof_enabled 0.0"));
        }
    }

    @Test
    void aNodeThatTakesNoFurtherClientIsNotReady() {
        int port = PlainNode.freePort();
        try (PlainNode node = new PlainNode("metrics-port", Integer.toString(port))) {
            WireClient client = node.connect();
            assertEquals("OK", client.call("CONFIG", "SET", "maxclients", "1"));
            assertTrue(get(port, "/ready").body().contains("maxclients"));
            assertEquals("OK", client.call("CONFIG", "SET", "maxclients", "2"));
            assertEquals(200, get(port, "/ready").statusCode());
        }
    }

    @Test
    void aNodeThatAnswersLoadingIsNotReady() {
        int port = PlainNode.freePort();
        CompletableFuture<Databases> keys = new CompletableFuture<>();
        TestHooks hooks = TestHooks.NONE.withObserver((databases, commands) -> {
            keys.complete(databases);
            return (effects, nowMs) -> {};
        });
        try (PlainNode node = PlainNode.with(hooks, "metrics-port", Integer.toString(port))) {
            keys.join().replaying(true);
            assertTrue(node.connect().call("GET", "key").toString().contains("LOADING"));
            assertEquals(503, get(port, "/ready").statusCode());
            keys.join().replaying(false);
            assertEquals(200, get(port, "/ready").statusCode());
        }
    }

    /** A node with the certificate in the folder "current". */
    private static PlainNode withTls(Path folder, int metricsPort) {
        return new PlainNode(
                "metrics-port",
                "" + metricsPort,
                "tls-port",
                "" + PlainNode.freePort(),
                "tls-cluster",
                "yes",
                "tls-auto-reload-interval",
                "1",
                "tls-cert-file",
                folder.resolve("current/node.crt").toString(),
                "tls-key-file",
                folder.resolve("current/node.key").toString(),
                "tls-ca-cert-file",
                folder.resolve("current/ca.crt").toString());
    }

    /** Replaces all files at once, as Kubernetes does with a Secret. The authority is valid for two days. */
    private static void issue(Path folder, int days) throws IOException {
        Path files = Files.createDirectory(folder.resolve("days-" + days));
        new TestAuthority(files).sign("node", days);
        Path link = Files.createSymbolicLink(folder.resolve("next"), files);
        Files.move(link, folder.resolve("current"), StandardCopyOption.ATOMIC_MOVE);
    }

    private long days(int port, String metric, long sinceSeconds) {
        String line = get(port, "/metrics")
                .body()
                .lines()
                .filter(each -> each.startsWith("rondo_tls_certificate_" + metric))
                .findAny()
                .orElseThrow();
        return Math.round((Double.parseDouble(line.substring(line.indexOf(' '))) - sinceSeconds) / 86_400);
    }

    @Test
    void theExpiryFollowsARenewedCertificateAndIncludesItsAuthority(@TempDir Path folder) throws IOException {
        int port = PlainNode.freePort();
        long now = Instant.now().getEpochSecond();
        issue(folder, 1);
        try (PlainNode node = withTls(folder, port)) {
            assertEquals(1, days(port, "expiry_timestamp_seconds{role=\"server\"}", now));
            assertEquals(2, days(port, "lifetime_seconds{role=\"server\"}", 0));

            issue(folder, 30);

            await().until(() -> days(port, "expiry_timestamp_seconds{role=\"client\"}", now) == 2);
            assertEquals(2, days(port, "expiry_timestamp_seconds{role=\"server\"}", now));
            assertEquals("PONG", node.connect().call("PING"));
        }
    }

    private String metricsWithTls(Path folder) throws IOException {
        int port = PlainNode.freePort();
        issue(folder, 1);
        try (PlainNode node = withTls(folder, port)) {
            assertEquals("PONG", node.connect().call("PING"));
            return get(port, "/metrics").body();
        }
    }

    @Test
    void theAlertsAndTheDashboardAssumeNoJobName() throws IOException {
        Pattern namedJob = Pattern.compile("job=~?\\\\?\"(?!\\$job)");
        for (Path file : List.of(ALERTS, DASHBOARD)) {
            assertFalse(namedJob.matcher(Files.readString(file)).find(), file.toString());
        }
    }

    private String metricsOfAGroup() {
        int port = PlainNode.freePort();
        int busPort = PlainNode.freePort() + FreePorts.BUS_OFFSET;
        try (PlainNode node = new PlainNode(
                "cluster-port", "" + busPort, "join", "127.0.0.1:" + busPort, "metrics-port", "" + port)) {
            await().until(() -> get(port, "/ready").statusCode() == 200);
            assertEquals("OK", node.connect().call("SET", "k", "v"));
            String metrics = get(port, "/metrics").body();
            assertTrue(has(metrics, "rondo_group_primary 1.0"), metrics);
            return metrics;
        }
    }

    /** The names of all metrics that a node has, and of their values. */
    private static Set<String> names(String metrics) {
        return metrics.lines()
                .map(line -> line.replaceFirst("^# (HELP|TYPE) ", "").split("[{ ]", 2)[0])
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> namesIn(Path file) throws IOException {
        Matcher matcher = METRIC.matcher(Files.readString(file));
        return matcher.results().map(found -> found.group()).collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void nodesHaveTheMetricsOfTheDashboardTheAlertsAndTheManual(@TempDir Path folder) throws IOException {
        int port = PlainNode.freePort();
        String consolePort = Integer.toString(PlainNode.freePort());
        String[] first = PlainNode.clusterOfOne(
                "commit-mode", "raft", "metrics-port", Integer.toString(port), "console-port", consolePort);
        String seed = "127.0.0.1:" + first[3];
        try (PlainNode one = new PlainNode(first);
                PlainNode two = new PlainNode(PlainNode.clusterOfOne("commit-mode", "raft", "join", seed))) {
            assertEquals("PONG", one.connect().call("PING"));
            assertEquals("PONG", two.connect().call("PING"));
            one.connect().call("NOSUCHCOMMAND");
            await().until(() -> get(port, "/ready").statusCode() == 200);
            String metrics = get(port, "/metrics").body() + metricsOfAGroup() + metricsWithTls(folder);
            for (Path file : List.of(DASHBOARD, ALERTS, MANUAL)) {
                Set<String> missing = namesIn(file);
                assertTrue(missing.size() > 10, file.toString());
                missing.removeAll(names(metrics));
                assertEquals(Set.of(), missing, file.toString());
            }
            Set<String> unexplained = names(
                    metrics.lines().filter(line -> line.startsWith("# HELP")).collect(Collectors.joining("\n")));
            unexplained.removeAll(namesIn(MANUAL));
            assertEquals(Set.of(), unexplained);
        }
    }
}
