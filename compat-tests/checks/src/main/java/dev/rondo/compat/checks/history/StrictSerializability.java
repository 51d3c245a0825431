package dev.rondo.compat.checks.history;

import java.util.List;

/**
 * Checks that the transactions took effect one after the other, each one between its call and its return. If not, the
 * verdict names the weakest consistency level that is broken. All lists are empty at the start.
 *
 * <p>Every violation is real. None is missed if the history ends with a transaction that reads all lists: then the
 * order of all appends is known.
 */
public final class StrictSerializability {
    private StrictSerializability() {}

    /** Checks a history. The order of the transactions does not matter. */
    public static Verdict check(List<Transaction> history) {
        long startNs = history.stream().mapToLong(Transaction::callNs).min().orElse(0);
        Findings findings = new Findings();
        Dependencies dependencies = new Dependencies(
                history,
                (title, transaction, words) -> findings.add(
                        title, () -> words + "\n    " + history.get(transaction).line(startNs)));
        addCycles(history, dependencies, new CycleWords(history, dependencies, startNs), findings);
        return new Verdict(
                findings.isEmpty() ? Verdict.Answer.HOLDS : Verdict.Answer.VIOLATED, List.copyOf(findings.lines()));
    }

    /** Adds the cycles of the worst kind, and shorter ones that are easier to understand. */
    private static void addCycles(
            List<Transaction> history, Dependencies dependencies, CycleWords words, Findings findings) {
        Graph graph = dependencies.graph();
        List<List<CycleSearch.Link>> all = new CycleSearch(history, graph, Anomaly.REAL_TIME).cycles();
        List<List<CycleSearch.Link>> worst = List.of();
        for (int i = 0; i < Anomaly.REAL_TIME.ordinal() && worst.isEmpty() && !all.isEmpty(); i++) {
            Anomaly anomaly = Anomaly.values()[i];
            worst = new CycleSearch(history, graph, anomaly).cycles();
            worst.forEach(each -> findings.add(anomaly.title, () -> words.words(each)));
        }
        if (shortest(all) < shortest(worst)) {
            all.forEach(each -> findings.add(Anomaly.REAL_TIME.title, () -> words.words(each)));
        }
    }

    private static int shortest(List<List<CycleSearch.Link>> cycles) {
        return cycles.stream().mapToInt(List::size).min().orElse(Integer.MAX_VALUE);
    }
}
