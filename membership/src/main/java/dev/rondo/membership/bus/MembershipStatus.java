package dev.rondo.membership.bus;

import dev.rondo.membership.Identity;
import dev.rondo.runtime.Copies;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node is still a member of the cluster. A process that stood still (a stopped process or machine,
 * a long garbage collection) may have been replaced, and its own view and table do not show it. To check, the node asks
 * all other nodes. It continues when one of these is true:
 *
 * <ul>
 *   <li><b>Member</b>: the <em>arbiter</em> has this node in its view. The arbiter is the first other member of the
 *       view. It leads the view, or would lead it if this node were excluded. If the arbiter is silent, a majority must
 *       have answered, and all answers must say the same.
 *   <li><b>Replaced</b>: another node does not have this one in its view and has made a newer table. This node follows
 *       that table before it continues. It makes no tables until there is a common view.
 *   <li><b>Replaced</b>: nobody answers, but the coordinator of the other nodes says again and again, unasked, that it
 *       has made a newer table without this node. This happens when the coordinator does not hear this node. If another
 *       node answers that this one is a member, the answer wins, because the coordinator may be the node that hears
 *       nobody.
 *   <li><b>Alone</b>: nobody says any of this for longer than failure detection takes. This node continues as one side
 *       of a split.
 * </ul>
 *
 * <p>The class uses no network and no clock. Confined to the membership thread.
 */
final class MembershipStatus {

    /** Interval between questions. */
    private static final long ASK_INTERVAL_NS = 100_000_000;
    /** Interval between questions after this node knows that it was replaced. */
    private static final long ASK_SLOWLY_NS = 500_000_000;
    /** How long to wait for the arbiter before the answers of other nodes count. */
    private static final long ARBITER_WAIT_NS = 300_000_000;
    /** How long to wait for answers before an unasked notice counts. */
    private static final long NOTICE_WAIT_NS = 500_000_000;

    /** Notices without a newer table delay {@link Decision#ALONE} by at most this many times {@link #aloneNs}. */
    private static final int MAX_NOTICES = 4;

    enum State {
        /** Nothing contradicts the view. */
        SURE,
        /** This node may have been replaced, and asks the other nodes. */
        UNCONFIRMED,
        /** This node was replaced, and waits until it is in a common view again. */
        REPLACED
    }

    /**
     * The last answer of another node.
     *
     * @param member whether this node is in its view
     * @param epoch the epoch of the newest table that it knows
     * @param askedAtNs when this node asked; the answer is at least as new
     */
    private record Answer(boolean member, long epoch, long askedAtNs) {}

    /** How a check has ended in a step. */
    enum Decision {
        NONE,
        /** This node is still a member. */
        CONFIRMED,
        /** This node was replaced. It follows the newest table that it has received, and then continues. */
        REPLACED,
        /** No other node can be heard. */
        ALONE
    }

    /**
     * What to do now.
     *
     * @param ask the nodes to ask
     * @param decision how a check has ended in this step, if it has
     * @param trueAtNs the time at which the decision was true
     * @param waitNs maximum time until the next call
     */
    record Step(Set<Identity> ask, Decision decision, long trueAtNs, long waitNs) {

        boolean decided() {
            return decision != Decision.NONE;
        }
    }

    private static final Step NOTHING = new Step(Set.of(), Decision.NONE, 0, Long.MAX_VALUE);

    private final long aloneNs;
    private final Set<Identity> asked = new LinkedHashSet<>();
    private final Map<Identity, Answer> answers = new HashMap<>();
    private State state = State.SURE;
    /** Answers to earlier questions do not count. */
    private long beganNs;
    /** Since when this node waits for answers, without the time in which the process did not run. */
    private long sinceNs;

    private long askedAtNs;
    private long heardAtNs;
    private long epochBefore;
    private long noticeEpoch;
    private long noticeAtNs;

    /**
     * If all other nodes are silent for {@code aloneNs}, they count as absent. This must be longer than failure
     * detection takes.
     */
    MembershipStatus(long aloneNs) {
        this.aloneNs = aloneNs;
    }

    State state() {
        return state;
    }

    /**
     * Called when this node may have been replaced.
     *
     * @param others the other members of its view, which are all asked
     * @param epoch the epoch of the table that this node follows
     */
    void beginCheck(Collection<Identity> others, long epoch, long nowNs) {
        if (state == State.UNCONFIRMED) {
            return;
        }
        if (state == State.SURE) {
            asked.clear();
            epochBefore = epoch;
        }
        asked.addAll(others);
        answers.clear();
        state = State.UNCONFIRMED;
        beganNs = nowNs;
        sinceNs = nowNs;
        noticeEpoch = 0;
        noticeAtNs = nowNs;
        askedAtNs = nowNs - ASK_INTERVAL_NS;
    }

    /**
     * Called when this process did not run for {@code missedNs}. The silence of other nodes in that time means nothing.
     */
    void stoodStill(long missedNs) {
        sinceNs += missedNs;
        heardAtNs += missedNs;
        noticeAtNs += missedNs;
    }

    /**
     * Called when the coordinator of other nodes says, unasked, that this node is not in its view.
     *
     * @param epochWithout the epoch of the table that was made without this node; 0 if there is none yet
     * @return whether the notice counts; it does not if this node and the sender have not shared a view since this node
     *     was last sure
     */
    boolean excluded(Identity from, long epochWithout, long nowNs) {
        if (state == State.SURE || !asked.contains(from)) {
            return false;
        }
        noticeEpoch = Math.max(noticeEpoch, epochWithout);
        noticeAtNs = nowNs;
        heardAtNs = nowNs;
        return true;
    }

    /**
     * Called when an answer arrives.
     *
     * @param member whether this node is in the sender's view
     * @param epoch the epoch of the newest table that the sender knows
     * @param questionNs when this node asked
     */
    void answered(Identity from, boolean member, long epoch, long questionNs, long nowNs) {
        if (state == State.SURE || questionNs - beganNs < 0) {
            return;
        }
        Answer known = answers.get(from);
        if (known == null || known.askedAtNs - questionNs <= 0) {
            answers.put(from, new Answer(member, epoch, questionNs));
            heardAtNs = nowNs;
        }
    }

    /**
     * Returns what to do now.
     *
     * @param others the other members of the current view, in its order
     * @param epoch the epoch of the table that this node follows now
     */
    Step step(List<Identity> others, long epoch, long nowNs) {
        if (state == State.SURE) {
            return NOTHING;
        }
        asked.addAll(others);
        if (state == State.UNCONFIRMED) {
            Answer replacement = replacement(epoch);
            if (replacement != null || isReplacedByNotice(epoch, nowNs)) {
                return replaced(replacement == null ? nowNs : replacement.askedAtNs, nowNs);
            }
        }
        Answer confirmation = confirmation(others, epoch, nowNs);
        if (confirmation != null) {
            return sure(Decision.CONFIRMED, confirmation.askedAtNs);
        }
        if (asked.isEmpty() || nowNs - silentSinceNs() >= aloneNs) {
            return sure(Decision.ALONE, nowNs);
        }
        long intervalNs = state == State.REPLACED ? ASK_SLOWLY_NS : ASK_INTERVAL_NS;
        if (nowNs - askedAtNs < intervalNs) {
            return new Step(Set.of(), Decision.NONE, 0, intervalNs - (nowNs - askedAtNs));
        }
        askedAtNs = nowNs;
        return new Step(Copies.setOf(asked), Decision.NONE, 0, intervalNs);
    }

    private Step replaced(long trueAtNs, long nowNs) {
        state = State.REPLACED;
        beganNs = nowNs;
        sinceNs = nowNs;
        heardAtNs = nowNs;
        answers.clear();
        return new Step(Set.of(), Decision.REPLACED, trueAtNs, ASK_SLOWLY_NS);
    }

    private Step sure(Decision decision, long trueAtNs) {
        boolean becameUncertain = state == State.UNCONFIRMED;
        state = State.SURE;
        return new Step(Set.of(), becameUncertain ? decision : Decision.NONE, trueAtNs, Long.MAX_VALUE);
    }

    private long silentSinceNs() {
        if (state == State.REPLACED) {
            return heardAtNs;
        }
        // The coordinator of the other nodes will make a table soon. But this node does not wait for it forever.
        boolean waits = !isCountedOn() && noticeAtNs - sinceNs < MAX_NOTICES * aloneNs;
        return waits ? noticeAtNs : sinceNs;
    }

    /** Whether a node that hears this one has it in its view. */
    private boolean isCountedOn() {
        return answers.values().stream().anyMatch(Answer::member);
    }

    private boolean isReplacedByNotice(long epoch, long nowNs) {
        return noticeEpoch > epochBefore && noticeEpoch >= epoch && !isCountedOn() && nowNs - sinceNs >= NOTICE_WAIT_NS;
    }

    /** The answer of a node that has excluded this one, if this node has already adopted its table; otherwise null. */
    private @Nullable Answer replacement(long epoch) {
        return answers.values().stream()
                .filter(answer -> !answer.member && answer.epoch > epochBefore && answer.epoch <= epoch)
                .findFirst()
                .orElse(null);
    }

    /** The answer which confirms that this node is still a member; null if there is none. */
    private @Nullable Answer confirmation(List<Identity> others, long epoch, long nowNs) {
        Answer arbiter = others.isEmpty() ? null : answers.get(others.get(0));
        if (arbiter != null) {
            return arbiter.member && arbiter.epoch <= epoch ? arbiter : null;
        }
        boolean mayWait = nowNs - sinceNs < ARBITER_WAIT_NS;
        boolean most = 2 * (answers.size() + 1) > asked.size() + 1;
        boolean allIn = answers.values().stream().allMatch(answer -> answer.member && answer.epoch <= epoch);
        return mayWait || !most || !allIn
                ? null
                : answers.values().stream()
                        .min((a, b) -> Long.signum(a.askedAtNs - b.askedAtNs))
                        .orElse(null);
    }
}
