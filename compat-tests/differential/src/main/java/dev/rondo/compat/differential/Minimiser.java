package dev.rondo.compat.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Makes a failing episode as small as possible. It repeats the episode with steps left out and with simpler arguments,
 * and keeps each change that still shows a difference of the same subject. It gives up after a fixed number of plays,
 * or after a fixed time.
 */
final class Minimiser {
    private static final int MAX_PLAYS = 3000;
    /** On a busy cluster, one play can take a second. */
    private static final long MAX_NS = TimeUnit.SECONDS.toNanos(Long.getLong("rondo.minimiser.seconds", 30));

    private static final List<String> SIMPLER_ARGUMENTS = List.of("a", "1", "");

    private final EpisodeRunner runner;
    private final long beganNs = System.nanoTime();
    private int playsLeft = MAX_PLAYS;

    Minimiser(EpisodeRunner runner) {
        this.runner = runner;
    }

    /**
     * The smallest failing episode that was found.
     *
     * @param reproduced whether the same steps showed the difference again
     */
    record Minimised(List<Step> steps, Mismatch mismatch, boolean reproduced) {
        @Override
        public String toString() {
            StringBuilder out = new StringBuilder();
            out.append(reproduced ? "" : "(not shown again when played again)\n");
            out.append(mismatch.detail()).append("\n  after:");
            List<Step> shown = reproduced ? steps : steps.subList(Math.max(0, steps.size() - 30), steps.size());
            shown.forEach(step -> out.append("\n    ").append(step));
            return out.toString();
        }
    }

    Minimised minimise(List<Step> steps, Mismatch found) {
        List<Step> current = List.copyOf(steps.subList(0, Math.min(steps.size(), found.stepIndex() + 1)));
        Optional<Mismatch> again = fails(current, found.subject());
        if (again.isEmpty()) {
            return new Minimised(current, found, false);
        }
        current = withSimplerArguments(withoutNeedlessSteps(current, found.subject()), found.subject());
        current = withoutNeedlessSteps(current, found.subject());
        Mismatch last = play(current, found.subject()).orElse(again.get());
        return new Minimised(current, last, true);
    }

    private Optional<Mismatch> fails(List<Step> steps, String subject) {
        if (playsLeft-- <= 0 || System.nanoTime() - beganNs > MAX_NS) {
            return Optional.empty();
        }
        return play(steps, subject);
    }

    private Optional<Mismatch> play(List<Step> steps, String subject) {
        return runner.play(steps).filter(mismatch -> mismatch.subject().equals(subject));
    }

    /** Leaves out runs of steps: first long runs, and finally single steps. */
    private List<Step> withoutNeedlessSteps(List<Step> steps, String subject) {
        List<Step> current = steps;
        for (int chunk = Math.max(1, steps.size() / 2); chunk >= 1; chunk /= 2) {
            for (int at = current.size() - chunk; at > -chunk; at -= chunk) {
                int from = Math.max(0, at);
                List<Step> shorter = new ArrayList<>(current);
                shorter.subList(from, Math.min(current.size(), from + chunk)).clear();
                if (shorter.size() < current.size() && fails(shorter, subject).isPresent()) {
                    current = shorter;
                }
            }
        }
        return current;
    }

    private List<Step> withSimplerArguments(List<Step> steps, String subject) {
        List<Step> current = steps;
        for (int step = 0; step < current.size(); step++) {
            for (int arg = current.get(step).command().args().size() - 1; arg > 0; arg--) {
                current = simplify(current, step, arg, subject);
            }
        }
        return current;
    }

    private List<Step> simplify(List<Step> steps, int step, int arg, String subject) {
        Command command = steps.get(step).command();
        List<List<String>> candidates = new ArrayList<>();
        List<String> without = new ArrayList<>(command.args());
        without.remove(arg);
        candidates.add(without);
        for (String simple : SIMPLER_ARGUMENTS) {
            if (simple.length() < command.args().get(arg).length()) {
                List<String> simpler = new ArrayList<>(command.args());
                simpler.set(arg, simple);
                candidates.add(simpler);
            }
        }
        for (List<String> args : candidates) {
            List<Step> changed = new ArrayList<>(steps);
            changed.set(step, new Step(steps.get(step).connection(), command.withArgs(args)));
            if (fails(changed, subject).isPresent()) {
                return changed;
            }
        }
        return steps;
    }
}
