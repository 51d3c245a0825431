package dev.rondo.compat.chaos.check;

import dev.rondo.compat.chaos.fault.ChaosCluster;
import dev.rondo.compat.chaos.fault.Fault;
import dev.rondo.compat.chaos.fault.Port;
import dev.rondo.compat.chaos.scenario.ScenarioClient;
import dev.rondo.compat.chaos.scenario.ScenarioKind;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * The scenario clients of one phase of a run. An anomaly that they find is a violation, unless the commit mode does not
 * give the guarantee during a fault at that time. For one thread, while the clients rest.
 */
public final class Scenarios implements AutoCloseable {
    private final Settings settings;
    private final Verdict verdict;
    private final List<ScenarioClient> clients = new ArrayList<>();
    private final Map<ScenarioClient, Integer> excused = new HashMap<>();
    private final SplittableRandom random;

    private Scenarios(Settings settings, Verdict verdict) {
        this.settings = settings;
        this.verdict = verdict;
        this.random = new SplittableRandom(settings.seed());
    }

    /** A client at each port for every scenario of the run that can share the cluster with other clients. */
    public static Scenarios concurrent(Settings settings, ChaosCluster cluster, Verdict verdict) {
        Scenarios scenarios = new Scenarios(settings, verdict);
        for (ScenarioKind kind : settings.scenarios()) {
            if (kind != ScenarioKind.FLUSHES) {
                cluster.ports().forEach(port -> scenarios.add(kind, port, cluster));
            }
        }
        return scenarios;
    }

    /** The one client that sends FLUSHALL. */
    public static Scenarios flushing(Settings settings, ChaosCluster cluster, Verdict verdict) {
        Scenarios scenarios = new Scenarios(settings, verdict);
        scenarios.add(ScenarioKind.FLUSHES, cluster.plainPort(), cluster);
        return scenarios;
    }

    private void add(ScenarioKind kind, Port port, ChaosCluster cluster) {
        clients.add(new ScenarioClient(kind, port, cluster, settings.isCrossSlot(), random.split()));
    }

    List<ScenarioClient> clients() {
        return clients;
    }

    /** Judges the rounds since the last check. The cluster must be whole. {@code faults} are all faults so far. */
    public void check(List<Fault> faults) {
        String last =
                faults.isEmpty() ? "no fault" : faults.get(faults.size() - 1).toString();
        for (ScenarioClient client : clients) {
            String occasion = last + ", in " + client;
            boolean isRead = client.judge(settings.wholeTimeout(), anomaly -> {
                if (faults.stream().anyMatch(fault -> settings.promise().excuses(fault, anomaly))) {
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
    private static LocalTime timeOfDay(long atNs) {
        return LocalTime.now(ZoneId.systemDefault())
                .minusNanos(System.nanoTime() - atNs)
                .truncatedTo(ChronoUnit.MILLIS);
    }

    /** Reports how much each client has done, and closes its connections. The clients must have stopped. */
    @Override
    public void close() {
        for (ScenarioClient client : clients) {
            String words = client + ": " + client.tally();
            verdict.scenarios.add(words + ", " + excused.getOrDefault(client, 0) + " anomalies within the promise");
            if (!client.tally().isEnough()) {
                verdict.violation(Violation.ofCluster(Violation.What.HARDLY_TESTED, "all", words));
            }
            client.close();
        }
    }
}
