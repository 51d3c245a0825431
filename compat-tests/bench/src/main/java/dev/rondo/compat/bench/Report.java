package dev.rondo.compat.bench;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Prints the results as tables in Markdown, row by row. For one thread. */
final class Report {
    private static final List<String> COLUMNS = List.of(
            "load",
            "server",
            "requests/s",
            "ratio",
            "processor time, us",
            "ratio",
            "p99.9, ms",
            "slowest, ms",
            "hits, %",
            "peak size, MB",
            "generator, cores",
            "warm-up, s");

    private final PrintStream out;
    private final List<List<String>> summary = new ArrayList<>();
    private List<String> columns = List.of();

    Report(PrintStream out) {
        this.out = out;
    }

    /** Begins a table, unless the present one has these columns. */
    void table(List<String> titles) {
        if (!titles.equals(columns)) {
            columns = titles;
            out.println();
            row(titles);
            out.println("|---".repeat(titles.size()) + "|");
        }
    }

    void row(List<String> cells) {
        out.println("| " + String.join(" | ", cells) + " |");
    }

    /** Prints a row for each result, with ratios to the first one. */
    void add(String load, List<Contest.Result> results) {
        table(COLUMNS);
        Contest.Result base = results.get(0);
        for (Contest.Result each : results) {
            boolean isBase = each.equals(base);
            row(List.of(
                    isBase ? load : "",
                    each.name(),
                    number(each.perSecond(), 0),
                    isBase ? "" : ratio(each.perSecond(), base.perSecond()),
                    number(each.serverUs(), 2),
                    isBase ? "" : ratio(each.serverUs(), base.serverUs()),
                    number(each.figures().p999Ms(), 1),
                    number(each.figures().slowestMs(), 0),
                    number(each.figures().hitPercent(), 1),
                    number((double) each.peakMegabytes(), 0),
                    number(each.generatorCores(), 2),
                    each.warmUp()));
        }
    }

    /** Like {@link #add}, for a load of applications. The summary compares its last result with the first one. */
    void addWithSummary(String load, List<Contest.Result> results) {
        add(load, results);
        Contest.Result peer = results.get(0);
        Contest.Result rondo = results.get(results.size() - 1);
        summary.add(List.of(
                load,
                ratio(rondo.perSecond(), peer.perSecond()),
                pair(rondo.figures().p999Ms(), peer.figures().p999Ms(), 1),
                pair((double) rondo.peakMegabytes(), (double) peer.peakMegabytes(), 0),
                pair(rondo.figures().hitPercent(), peer.figures().hitPercent(), 1)));
    }

    void printSummary(String peer) {
        if (!summary.isEmpty()) {
            table(List.of("Rondo / " + peer, "throughput", "p99.9, ms", "peak size of a process, MB", "hits, %"));
            summary.forEach(this::row);
        }
    }

    private static String pair(double figure, double other, int decimals) {
        return Double.isNaN(figure) ? "" : number(figure, decimals) + " / " + number(other, decimals);
    }

    static String ratio(double figure, double base) {
        return "**" + number(figure / base, 2) + "**";
    }

    /** Empty for NaN. */
    static String number(double figure, int decimals) {
        return Double.isNaN(figure) ? "" : String.format(Locale.ROOT, "%,." + decimals + "f", figure);
    }
}
