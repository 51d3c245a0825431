package dev.rondo.compat.checks.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/**
 * Chooses the steps that may have to take effect before a step that returns. All others can wait. An object is for one
 * configuration.
 *
 * <p>A step that only changes the state comes early only if an open step waits for the new state. A step with a reply
 * that depends on the state can always come early, because its chance may pass.
 */
final class EarlySteps {
    private final Steps steps;
    private final Progress progress;
    private final Configuration from;
    private final List<Integer> chosen = new ArrayList<>();

    /** The states that open steps wait for. */
    private final Set<Integer> wanted = new HashSet<>();
    /** Whether an open step waits for any other state than the present one. */
    private boolean isAnyWanted;
    /** Whether an open step fits to all states but one. An overwrite may have happened just before it. */
    private boolean isAnyUseful;

    private EarlySteps(Steps steps, Progress progress, Configuration from) {
        this.steps = steps;
        this.progress = progress;
        this.from = from;
    }

    static List<Integer> before(int returning, Steps steps, Progress progress, Configuration from) {
        if (progress.open().size() == 1 && steps.get(returning).fits(from.state())) {
            return List.of();
        }
        EarlySteps early = new EarlySteps(steps, progress, from);
        early.findWanted();
        early.chooseCertain(returning);
        early.chooseUncertain();
        return early.chosen;
    }

    private void findWanted() {
        for (int number : progress.open()) {
            Step step = steps.get(number);
            if (step.isOverwrite() || from.hasTaken(number)) {
                continue;
            }
            if (step.guard() == Step.Guard.OTHERS) {
                isAnyUseful = true;
                isAnyWanted |= !step.fits(from.state());
            } else {
                want(step.state());
            }
        }
    }

    /** Adds a state, and the states from which an uncertain step leads to it. */
    private void want(int first) {
        Queue<Integer> waiting = new ArrayDeque<>(List.of(first));
        for (Integer state = waiting.poll(); state != null; state = waiting.poll()) {
            if (wanted.add(state)) {
                for (Spares each : steps.sparesTo(state)) {
                    if (each.step().guard() == Step.Guard.ONLY) {
                        waiting.add(each.step().state());
                    }
                }
            }
        }
    }

    private void chooseCertain(int returning) {
        for (int number : progress.open()) {
            Step step = steps.get(number);
            if (number != returning
                    && !step.isRead()
                    && step.fits(from.state())
                    && !from.hasTaken(number)
                    && (!step.isOverwrite() || isAnyUseful || wanted.contains(step.next()))
                    && !hasEarlierTwin(step)) {
                chosen.add(number);
            }
        }
    }

    /** Whether an open step does the same, but returns earlier. Then it is better to take that one first. */
    private boolean hasEarlierTwin(Step step) {
        for (int number : progress.open()) {
            Step other = steps.get(number);
            if (other.isLike(step)
                    && other.operation().returnNs() < step.operation().returnNs()
                    && !from.hasTaken(number)) {
                return true;
            }
        }
        return false;
    }

    private void chooseUncertain() {
        if (!isAnyWanted) {
            wanted.forEach(state -> steps.sparesTo(state).forEach(this::choose));
            return;
        }
        boolean hasForgotten = false;
        for (Spares each : steps.spares()) {
            // Of the steps that leave a state that no later step can recognise, one is as good as any.
            boolean isForgotten =
                    each.step().isOverwrite() && steps.isForgotten(each.step().next(), progress.oldest());
            if (!isForgotten || !hasForgotten) {
                hasForgotten |= choose(each) && isForgotten;
            }
        }
    }

    private boolean choose(Spares spares) {
        Step step = spares.step();
        if (!step.fits(from.state()) || step.next() == from.state() && !canHideOverwrite()) {
            return false;
        }
        int number = spares.next(from, progress.called());
        if (number == Spares.NONE) {
            return false;
        }
        chosen.add(number);
        return true;
    }

    /** Whether an open overwrite could happen unseen before another one, and could not before. */
    private boolean canHideOverwrite() {
        return progress.open().stream()
                .anyMatch(each -> each >= from.overwritten() && steps.get(each).isOverwrite() && !from.hasTaken(each));
    }
}
