package dev.rondo.compat.bench;

import static java.util.Objects.requireNonNull;

import dev.rondo.compat.bench.Contender.Result;
import dev.rondo.compat.testkit.Measurement;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The results of one workload on several servers, over all rounds. For one thread. */
final class Comparison {
    private static final int MAX_TURNS = 5;

    /** For each client. With fewer, the time to connect would matter. */
    private static final int MIN_PIPELINES_PER_TURN = 80;

    private final String label;
    private final Workload load;
    private final Map<Contender, List<Result>> results = new HashMap<>();

    /** @param label the name of the workload in tables, without the depth */
    Comparison(String label, Workload load) {
        this.label = label;
        this.load = load;
    }

    String label() {
        return label;
    }

    Workload load() {
        return load;
    }

    /** Measures all servers once more. The order changes with each turn. */
    void measure(int round, List<Contender> servers) {
        int turns = turnsPerRound();
        Workload ofTurn = load.part(turns);
        List<Round> rounds =
                servers.stream().map(server -> new Round(server, ofTurn)).toList();
        for (int turn = 1; turn <= turns; turn++) {
            for (int i = 0; i < servers.size(); i++) {
                int next = (round + turn + i) % servers.size();
                rounds.get(next).takeTurn();
                // Work that is left over, such as a rewrite of the log, would slow down the next turn.
                ProcessorTime.awaitIdleBriefly(servers.get(next).processes());
                if (turn == turns) {
                    add(servers.get(next), rounds.get(next).end());
                }
            }
        }
    }

    /** The speed of a shared machine changes within seconds, so short turns are fairer. */
    int turnsPerRound() {
        int pipelinesPerClient = load.requests() / load.clients() / load.depth();
        return Math.max(1, Math.min(MAX_TURNS, pipelinesPerClient / MIN_PIPELINES_PER_TURN));
    }

    void add(Contender server, Result result) {
        results.computeIfAbsent(server, any -> new ArrayList<>()).add(result);
    }

    /** Median over all rounds of the throughput of a server divided by that of its peer. */
    double speedRatio(Contender server, Contender peer) {
        return ratio(server, peer, result -> result.measurement().requestsPerSecond());
    }

    private double ratio(Contender server, Contender peer, ToDoubleFunction<Result> figure) {
        return Measurement.medianRatio(requireNonNull(results.get(server)), requireNonNull(results.get(peer)), figure);
    }

    private double median(Contender server, ToDoubleFunction<Result> figure) {
        return Measurement.median(requireNonNull(results.get(server)), figure);
    }

    /** Prints a Markdown table of medians. Where a cell has two figures, the first is that of the peer. */
    static void print(PrintStream out, String title, Contender peer, Contender rondo, List<Comparison> rows) {
        out.printf(
                "| %s | depth | %s req/s | %s req/s | ratio | p50 ms | p99 ms | server time, us | its ratio | load, cores |%n",
                title, peer.name(), rondo.name());
        out.println("|---|---|---|---|---|---|---|---|---|---|");
        rows.forEach(row -> out.println(row.line(peer, rondo)));
        out.println();
    }

    String line(Contender peer, Contender rondo) {
        return String.format(
                Locale.ROOT,
                "| %s | %d | %,.0f | %,.0f | **%.2f** | %s | %s | %s | **%.2f** | %s |",
                label,
                load.depth(),
                median(peer, result -> result.measurement().requestsPerSecond()),
                median(rondo, result -> result.measurement().requestsPerSecond()),
                speedRatio(rondo, peer),
                pair(peer, rondo, result -> result.measurement().p50Ms()),
                pair(peer, rondo, result -> result.measurement().p99Ms()),
                pair(peer, rondo, Result::serverUs),
                ratio(rondo, peer, Result::serverUs),
                pair(peer, rondo, Result::loadCores));
    }

    private String pair(Contender peer, Contender rondo, ToDoubleFunction<Result> figure) {
        return String.format(Locale.ROOT, "%.2f / %.2f", median(peer, figure), median(rondo, figure));
    }
}
