package dev.rondo.compat.checks.history;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Searches for an order of the steps on one key that explains every reply. In this order, a step comes after all steps
 * that returned before its call.
 *
 * <p>The search follows Wing and Gong ("Testing and Verifying Concurrent Objects", 1993), with just-in-time
 * linearization and a memory of configurations as in Lowe ("Testing for Linearizability", 2017). It walks through the
 * returns. A step takes effect only when it returns, or when a step that returns needs it. These rules keep the number
 * of configurations small, and cost no precision:
 *
 * <ul>
 *   <li>A read takes effect as soon as the state fits.
 *   <li>An overwrite may have happened unseen, just before another one ({@link Configuration#overwritten}).
 *   <li>Another step takes effect early only if it can be useful ({@link EarlySteps}).
 *   <li>A configuration without a future is given up ({@link Lookahead}).
 *   <li>A configuration is left out if another one can do the same and more ({@link Frontier}).
 * </ul>
 *
 * <p>If there are still too many configurations, the search goes on with some of them. It may find an order then, but
 * it cannot exclude one. For one thread.
 */
final class OrderSearch {
    /** Maximum number of configurations at one return in a quick search. Most histories need fewer. */
    private static final int QUICK_SIZE = 16;
    /** The same for thorough searches, one after the other. */
    private static final int[] SIZES = {128, 1024};
    /** Maximum number of configurations in a search: this number, and some for each step. */
    private static final long MAX_EXPLORED = 100_000;

    private static final long MAX_EXPLORED_PER_STEP = 50;

    private final Steps steps;
    private final int maxSize;
    private final Progress progress;
    private final Lookahead lookahead;
    private boolean isIncomplete;
    private long explored;

    /** The step that returns. */
    private int returning;
    /** The configurations just before that step returns. */
    private Frontier before;

    private final Queue<Configuration> unexplored = new ArrayDeque<>();
    /** The configurations in which that step took effect. */
    private Frontier after;

    OrderSearch(Steps steps, int maxSize) {
        this.steps = steps;
        this.maxSize = maxSize;
        this.progress = new Progress(steps);
        this.lookahead = new Lookahead(steps, progress);
        this.before = new Frontier(steps, maxSize);
        this.after = new Frontier(steps, maxSize);
    }

    /** Searches without much effort. */
    static Verdict.Answer quick(Steps steps) {
        return new OrderSearch(steps, QUICK_SIZE).run();
    }

    /** Searches with more and more effort. */
    static Verdict.Answer thorough(Steps steps) {
        Verdict.Answer answer = Verdict.Answer.UNDECIDED;
        for (int i = 0; i < SIZES.length && answer == Verdict.Answer.UNDECIDED; i++) {
            answer = new OrderSearch(steps, SIZES[i]).run();
        }
        return answer;
    }

    Verdict.Answer run() {
        after.add(Configuration.START, 0);
        for (int next : steps.byReturn()) {
            passReturn(next);
            if (explored > MAX_EXPLORED + MAX_EXPLORED_PER_STEP * steps.size()) {
                return Verdict.Answer.UNDECIDED;
            }
            if (after.configurations().isEmpty()) {
                return isIncomplete ? Verdict.Answer.UNDECIDED : Verdict.Answer.VIOLATED;
            }
        }
        return Verdict.Answer.HOLDS;
    }

    private void passReturn(int next) {
        returning = next;
        progress.goTo(next);
        List<Configuration> reached = after.configurations();
        before = new Frontier(steps, maxSize + 2 * progress.open().size());
        after = new Frontier(steps, maxSize);
        reached.forEach(this::enter);
        for (Configuration each = unexplored.poll(); each != null; each = unexplored.poll()) {
            explore(each);
            explored++;
        }
        isIncomplete |= before.isIncomplete() || after.isIncomplete();
        progress.end(next);
    }

    /** Looks whether the returning step took effect already. If not, the configuration must be explored. */
    private void enter(Configuration from) {
        Step step = steps.get(returning);
        if (from.hasTaken(returning)) {
            after.add(from.forget(returning), progress.oldest());
        } else if (step.isRead() && step.fits(from.state())) {
            after.add(from, progress.oldest());
        } else {
            if (step.isOverwrite() && returning < from.overwritten()) {
                Configuration unseen = from.take(returning);
                if (!lookahead.isStuck(unseen, step.next())) {
                    after.add(unseen.forget(returning), progress.oldest());
                }
            }
            reach(from);
        }
    }

    /** Lets the returning step take effect, or other steps before it. */
    private void explore(Configuration from) {
        if (from.hasTaken(returning)) {
            after.add(from.forget(returning), progress.oldest()); // a read
            return;
        }
        Step step = steps.get(returning);
        if (step.fits(from.state()) && !step.isRead()) {
            Configuration done = from.take(returning, step, progress.called());
            if (!lookahead.isStuck(done, from.state())) {
                after.add(takeReads(done).forget(returning), progress.oldest());
            }
        }
        for (int early : EarlySteps.before(returning, steps, progress, from)) {
            Configuration moved = from.take(early, steps.get(early), progress.called());
            if (!lookahead.isStuck(moved, from.state())) {
                reach(moved);
            }
        }
    }

    private void reach(Configuration reached) {
        boolean isForgotten = steps.isForgotten(reached.state(), progress.oldest());
        Configuration settled = takeReads(isForgotten ? reached.in(Steps.OTHER) : reached);
        if (before.add(settled, progress.oldest())) {
            unexplored.add(settled);
        }
    }

    /** Lets all open reads take effect that fit to the state. */
    private Configuration takeReads(Configuration from) {
        Configuration result = from;
        for (int number : progress.open()) {
            Step step = steps.get(number);
            if (step.isRead() && step.fits(from.state()) && !result.hasTaken(number)) {
                result = result.take(number);
            }
        }
        return result;
    }
}
