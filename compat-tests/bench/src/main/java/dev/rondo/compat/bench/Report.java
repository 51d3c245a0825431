package dev.rondo.compat.bench;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Prints the results as tables in Markdown, row by row, and collects the bars of the chart. For one thread. */
final class Report {
    private static final List<String> COLUMNS = List.of(
            "server",
            "requests/s",
            "Rondo's ratio",
            "processor time, us",
            "Rondo's ratio",
            "compilers, us",
            "collector, us",
            "the rest, us",
            "p99.9, ms",
            "slowest, ms",
            "hits, %",
            "peak size, MB",
            "generator, cores",
            "other servers, cores",
            "warm-up, s");

    private final PrintStream out;
    private final List<Chart.Bar> bars = new ArrayList<>();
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

    /** Prints a sentence between tables. */
    void note(String sentence) {
        columns = List.of();
        out.println();
        out.println(sentence);
    }

    /** Prints a row for each result. The last result is Rondo's, and the rows of the others have its ratios to them. */
    void add(Form form, String load, List<Result> results) {
        table(Stream.concat(Stream.of(form.title()), COLUMNS.stream()).toList());
        Result rondo = results.getLast();
        row(cells(load, rondo, "", ""));
        for (Result other : results.subList(0, results.size() - 1)) {
            Ratio speed = Ratio.of(rondo, other, Work::perSecond);
            row(cells("", other, text(speed), text(Ratio.of(rondo, other, Work::serverUs))));
            bars.add(new Chart.Bar(form.title(), load, other.name(), speed));
        }
    }

    private static List<String> cells(String load, Result result, String speedRatio, String timeRatio) {
        Work work = result.total();
        ProcessorTime.Use use = work.server();
        return List.of(
                load,
                result.name(),
                number(work.perSecond(), 0),
                speedRatio,
                number(work.serverUs(), 1),
                timeRatio,
                number(work.usPerRequest(use.compilerSeconds()), 1),
                number(work.usPerRequest(use.collectorSeconds()), 1),
                number(work.usPerRequest(use.restSeconds()), 1),
                number(result.figures().p999Ms(), 1),
                number(result.figures().slowestMs(), 0),
                number(result.figures().hitPercent(), 1),
                number((double) result.peakMegabytes(), 0),
                number(work.generatorSeconds() / work.seconds(), 2),
                number(work.othersSeconds() / work.seconds(), 2),
                result.warmUp());
    }

    List<Chart.Bar> bars() {
        return List.copyOf(bars);
    }

    static String text(Ratio ratio) {
        String noise = ratio.hasNoise() ? " (" + number(ratio.low(), 2) + " to " + number(ratio.high(), 2) + ")" : "";
        String value = number(ratio.value(), 2);
        return (ratio.isTie() ? "**tie:** " + value : "**" + value + "**") + noise;
    }

    static String ratio(double figure, double base) {
        return "**" + number(figure / base, 2) + "**";
    }

    /** Empty for NaN. */
    static String number(double figure, int decimals) {
        return Double.isNaN(figure) ? "" : String.format(Locale.ROOT, "%,." + decimals + "f", figure);
    }
}
