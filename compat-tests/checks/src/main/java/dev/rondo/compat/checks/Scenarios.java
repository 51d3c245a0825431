package dev.rondo.compat.checks;

import dev.rondo.compat.checks.cluster.ClusterView;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.checks.promise.Excuses;
import dev.rondo.compat.checks.scenario.ScenarioClient;
import dev.rondo.compat.checks.scenario.ScenarioKind;
import dev.rondo.runtime.Clocks;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * The scenario clients of one stage of a run. An anomaly that they find is a violation, unless a fault excuses it. For
 * one thread, while the clients rest.
 */
final class Scenarios implements AutoCloseable {
    private final Settings settings;
    private final ClusterView cluster;
    private final Excuses excuses;
    private final Verdict verdict;
    private final List<ScenarioClient> clients = new ArrayList<>();
    private final Map<ScenarioClient, Integer> excused = new HashMap<>();

    private Scenarios(Settings settings, ClusterView cluster, Excuses excuses, Verdict verdict) {
        this.settings = settings;
        this.cluster = cluster;
        this.excuses = excuses;
        this.verdict = verdict;
    }

    /** A client at each port for every scenario of the run that can share the cluster with other clients. */
    static Scenarios concurrent(
            Settings settings, ClusterView cluster, Excuses excuses, Verdict verdict, SplittableRandom random) {
        Scenarios scenarios = new Scenarios(settings, cluster, excuses, verdict);
        for (ScenarioKind kind : settings.scenarios()) {
            if (kind != ScenarioKind.FLUSHES) {
                settings.form().ports().forEach(port -> scenarios.add(kind, port, random.split()));
            }
        }
        return scenarios;
    }

    /** The one client that sends FLUSHALL. */
    static Scenarios flushing(
            Settings settings, ClusterView cluster, Excuses excuses, Verdict verdict, SplittableRandom random) {
        Scenarios scenarios = new Scenarios(settings, cluster, excuses, verdict);
        scenarios.add(ScenarioKind.FLUSHES, settings.form().plainPort(), random);
        return scenarios;
    }

    private void add(ScenarioKind kind, Port port, SplittableRandom random) {
        clients.add(new ScenarioClient(kind, port, cluster, settings.style(), random));
    }

    List<ScenarioClient> clients() {
        return clients;
    }

    /** Judges the rounds since the last check. The cluster must be whole. */
    void check(String lastFault) {
        for (ScenarioClient client : clients) {
            String occasion = lastFault + ", in " + client;
            boolean isRead = client.judge(settings.wholeTimeout(), anomaly -> {
                if (excuses.allows(anomaly)) {
                    excused.merge(client, 1, Integer::sum);
                } else {
                    String words = "[" + timeOfDay(anomaly.fromNs()) + "] " + anomaly.words();
                    verdict.violation(Violation.ofCluster(Violation.What.ANOMALY, occasion, words));
                }
            });
            if (!isRead) {
                String words = "keys can't be read within " + settings.wholeTimeout();
                verdict.violation(Violation.ofCluster(Violation.What.NOT_SERVED, occasion, words));
            }
        }
    }

    /** To find the moment in the logs of the nodes. */
    private LocalTime timeOfDay(long atNs) {
        Clocks clocks = cluster.runtime();
        long wallMs = clocks.wallMs() - (clocks.nanoTime() - atNs) / 1_000_000;
        return LocalTime.ofInstant(Instant.ofEpochMilli(wallMs), ZoneId.systemDefault());
    }

    /** Reports how much each client has done. The clients must have stopped. */
    void conclude() {
        for (ScenarioClient client : clients) {
            String words = client + ": " + client.tally();
            verdict.scenarios.add(words + ", " + excused.getOrDefault(client, 0) + " anomalies within the promise");
            if (!client.tally().isEnough()) {
                verdict.violation(Violation.ofCluster(Violation.What.HARDLY_TESTED, "all", words));
            }
        }
    }

    @Override
    public void close() {
        clients.forEach(ScenarioClient::close);
    }
}
