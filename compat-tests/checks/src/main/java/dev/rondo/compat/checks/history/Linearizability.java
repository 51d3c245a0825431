package dev.rondo.compat.checks.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Checks that each operation took effect at one moment between its call and its return (Herlihy and Wing, 1990). It is
 * enough to check each key alone. All keys are missing at the start.
 *
 * <p>Values should be unique, so that a read tells which write it has seen. With few different values and many
 * operations without a reply, the check may have to leave a key undecided.
 */
public final class Linearizability {
    private final long startNs;
    private final Findings violations = new Findings();
    private final Findings undecided = new Findings();

    private Linearizability(long startNs) {
        this.startNs = startNs;
    }

    /** Checks a history. The order of the operations does not matter. */
    public static Verdict check(Collection<Operation> history) {
        Map<String, List<Operation>> keys = new LinkedHashMap<>();
        long startNs = Long.MAX_VALUE;
        for (Operation each : history) {
            startNs = Math.min(startNs, each.callNs());
            keys.computeIfAbsent(each.key(), unknown -> new ArrayList<>()).add(each);
        }
        Linearizability check = new Linearizability(startNs);
        keys.forEach(check::checkKey);
        return check.verdict();
    }

    private Verdict verdict() {
        List<String> findings = new ArrayList<>(violations.lines());
        findings.addAll(undecided.lines());
        Verdict.Answer answer = !violations.isEmpty()
                ? Verdict.Answer.VIOLATED
                : undecided.isEmpty() ? Verdict.Answer.HOLDS : Verdict.Answer.UNDECIDED;
        return new Verdict(answer, findings);
    }

    private void checkKey(String key, List<Operation> operations) {
        List<String> objections = new ArrayList<>();
        List<Step> steps = model(key, operations)
                .steps(operations, (operation, words) -> objections.add(operation.line(startNs) + ", " + words));
        if (!objections.isEmpty()) {
            String words = key + " has a reply that is wrong in every order:\n    " + objections.get(0);
            violations.add("NOT LINEARIZABLE", () -> words);
            return;
        }
        switch (OrderSearch.quick(new Steps(steps))) {
            case HOLDS -> {}
            case VIOLATED -> violated(key, () -> Contradiction.in(steps));
            case UNDECIDED -> checkThoroughly(key, steps);
        }
    }

    private void checkThoroughly(String key, List<Step> steps) {
        Contradiction contradiction = Contradiction.in(steps);
        Verdict.Answer answer =
                contradiction.isProven() ? Verdict.Answer.VIOLATED : OrderSearch.thorough(new Steps(steps));
        if (answer == Verdict.Answer.VIOLATED) {
            violated(key, () -> contradiction);
        } else if (answer == Verdict.Answer.UNDECIDED) {
            undecided.add("UNDECIDED", () -> key + " has too many possible orders");
        }
    }

    private void violated(String key, Supplier<Contradiction> contradiction) {
        violations.add("NOT LINEARIZABLE", () -> key + " " + words(contradiction.get()));
    }

    private static Model model(String key, List<Operation> operations) {
        long lists = operations.stream()
                .filter(each -> each.action() instanceof Action.Append || each.action() instanceof Action.ReadList)
                .count();
        if (lists != 0 && lists != operations.size()) {
            throw new IllegalArgumentException(key + " is used as a register and as a list");
        }
        return lists == 0 ? new RegisterModel() : new ListModel();
    }

    private String words(Contradiction contradiction) {
        String words = contradiction.isProven()
                ? "has no order that explains these replies:"
                : "has no order that explains all replies up to these:";
        String sources = contradiction.sources().isEmpty()
                ? ""
                : "\n  The same values also come from:" + lines(contradiction.sources());
        return words + lines(contradiction.steps()) + sources;
    }

    private String lines(List<Step> steps) {
        return steps.stream()
                .map(each -> "\n    " + each.operation().line(startNs))
                .collect(Collectors.joining());
    }
}
