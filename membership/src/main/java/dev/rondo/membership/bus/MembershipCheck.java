package dev.rondo.membership.bus;

import dev.rondo.membership.Identity;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import dev.rondo.membership.proto.ControlProtos.MembershipQuery;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges messages about who is still a member. It asks other nodes while the {@link MembershipStatus} of this node
 * may be excluded, answers their questions, and takes their notices. Incoming messages wait here for the membership
 * thread, the newest of each sender. That thread calls all methods except those marked for any thread.
 */
final class MembershipCheck {

    private static final Logger LOG = LoggerFactory.getLogger(MembershipCheck.class);

    private final Identity self;
    private final Post post;
    private final ClusterListener listener;
    private final MembershipStatus membershipStatus;
    private final AtomicBoolean stalled = new AtomicBoolean();
    private final AtomicBoolean isWithdrawn = new AtomicBoolean();
    private final Map<Identity, MembershipQuery> questions = new ConcurrentHashMap<>();
    private final Map<Identity, ControlCodec.MembershipStatus> answers = new ConcurrentHashMap<>();
    private final Map<Identity, ControlCodec.MembershipStatus> words = new ConcurrentHashMap<>();
    private volatile boolean isAsking;

    // Confined to the membership thread.
    private final Consumer<SlotTable> follow;
    private final ExclusionNotices excluded;
    private final MergeWatch merging = new MergeWatch();
    /** Members that said they have excluded this node, which the other nodes did not confirm. They may hear nobody. */
    private final Set<Identity> overruled = new HashSet<>();

    private final Set<Identity> heardDuringCheck = new HashSet<>();
    private SlotTable withoutThisNode = SlotTable.NONE;

    /** Sends messages to nodes inside or outside the view. */
    interface Post {
        void post(Identity to, ControlMessage message);
    }

    /** When this node knows that it was replaced, {@code follow} gets the table that was made without it. */
    MembershipCheck(Identity self, Post post, ClusterListener listener, Consumer<SlotTable> follow, long aloneNs) {
        this.self = self;
        this.follow = follow;
        this.excluded = new ExclusionNotices(self, post);
        this.post = post;
        this.listener = listener;
        this.membershipStatus = new MembershipStatus(aloneNs);
    }

    // ---- any thread ----

    /** Called when this node stood still; returns false if that is already known. */
    boolean request() {
        return !stalled.getAndSet(true);
    }

    /** Sets whether this node has asked the others to go on without it. It counts as excluded from then on. */
    void withdrawn(boolean yes) {
        if (!isWithdrawn.getAndSet(yes) && yes) {
            listener.mayBeExcluded();
        }
    }

    /** Whether this node waits for answers, also from nodes that have left its view. */
    boolean isAsking() {
        return isAsking;
    }

    void asked(Identity from, MembershipQuery question) {
        questions.put(from, question);
    }

    void told(Identity from, ControlCodec.MembershipStatus received) {
        if (received.member() && isWithdrawn.get()) {
            return; // the sender has not heard of the withdrawal yet
        }
        (received.asked() ? answers : words).put(from, received);
    }

    // ---- the membership thread ----

    /** Whether this node has no reason to check its view. */
    boolean isSure() {
        return membershipStatus.state() == MembershipStatus.State.SURE;
    }

    /**
     * Called when this process did not run for {@code missedNs}. The silence of other nodes in that time means nothing.
     */
    void stoodStill(long missedNs) {
        membershipStatus.stoodStill(missedNs);
    }

    /** Notifies nodes that drop out of the view, which may still run. */
    void viewChanges(List<Identity> before, List<Identity> after, long epoch, long nowNs) {
        excluded.viewChanges(before, after, epoch, nowNs);
        merging.viewChanges(before, after);
        overruled.clear();
    }

    /**
     * Answers questions of other nodes, and continues with this node's own check.
     *
     * @param view the members of the view
     * @param epoch the epoch of the table that this node follows
     * @param newest the newest table that it knows
     * @return maximum time until the next call
     */
    long work(List<Identity> view, long epoch, SlotTable newest, long nowNs) {
        for (Identity from : List.copyOf(questions.keySet())) {
            MembershipQuery question = questions.remove(from);
            if (question != null) {
                answer(from, question, view.contains(from), newest);
            }
        }
        List<Identity> others =
                view.stream().filter(each -> !each.id().equals(self.id())).toList();
        Map<Identity, ControlCodec.MembershipStatus> heard = ControlInbox.drain(words);
        beginCheck(others, heard.keySet(), epoch, nowNs);
        heard.forEach((from, word) -> {
            if (word.table().epoch() != 0 && !isWithdrawn.get()) { // joining anew would not help a withdrawn node
                merging.heard(from, word.table().members().size(), nowNs);
            }
            if (membershipStatus.excluded(from, word.table().epoch(), nowNs)) {
                withoutThisNode = word.table().epoch() > withoutThisNode.epoch() ? word.table() : withoutThisNode;
                heardDuringCheck.add(from);
            }
        });
        ControlInbox.drain(answers).forEach((from, answer) -> {
            membershipStatus.answered(from, answer.member(), answer.epoch(), answer.askedAtNs(), nowNs);
            merging.answered(from, answer.member(), nowNs);
        });
        MembershipStatus.Step step = membershipStatus.step(others, epoch, nowNs);
        isAsking = !isSure();
        if (membershipStatus.state() == MembershipStatus.State.REPLACED && withoutThisNode.epoch() > epoch) {
            follow.accept(withoutThisNode);
        }
        if (step.decided()) {
            endCheck(step);
        }
        ControlMessage question = ControlCodec.membershipQuery(nowNs, epoch);
        step.ask().forEach(each -> post.post(each, question));
        boolean leads = isSure() && !view.isEmpty() && view.get(0).equals(self);
        return Math.min(step.waitNs(), excluded.work(leads, newest, nowNs));
    }

    /** A node that this one hears and that should be in the same view by now; null if there is none. */
    @Nullable Identity missing(List<Identity> view, long nowNs) {
        return merging.missing(view, nowNs);
    }

    /**
     * Starts a check if this node stood still, or if a member of the view says that it has excluded this node. Notices
     * from outside the view are ignored: those nodes had separated from this one before.
     */
    private void beginCheck(List<Identity> others, Set<Identity> heard, long epoch, long nowNs) {
        boolean dropped =
                isSure() && others.stream().anyMatch(each -> heard.contains(each) && !overruled.contains(each));
        boolean stoodStill = stalled.getAndSet(false);
        if (dropped) {
            LOG.warn("another node says that this one is not in its view any more; asking who serves its slots");
            listener.mayBeExcluded();
        }
        if (stoodStill || dropped) {
            if (isSure()) {
                heardDuringCheck.clear();
                withoutThisNode = SlotTable.NONE;
            }
            membershipStatus.beginCheck(others, epoch, nowNs);
        }
    }

    private void endCheck(MembershipStatus.Step step) {
        switch (step.decision()) {
            case CONFIRMED -> {
                LOG.warn("this node is a member as before and goes on");
                overruled.addAll(heardDuringCheck);
            }
            case REPLACED -> LOG.warn("this node was replaced and follows the table of those who went on without it");
            case ALONE -> LOG.warn("nobody says what became of this node; it goes on alone");
            case NONE -> throw new IllegalArgumentException("no check has ended");
        }
        listener.membershipConfirmed(step.trueAtNs());
    }

    private void answer(Identity from, MembershipQuery question, boolean member, SlotTable newest) {
        SlotTable with = newest.epoch() > question.getNewestEpoch() ? newest : SlotTable.NONE;
        ControlCodec.MembershipStatus answer =
                new ControlCodec.MembershipStatus(true, question.getAskedAtNs(), member, newest.epoch(), with);
        post.post(from, ControlCodec.membershipStatus(answer));
    }
}
