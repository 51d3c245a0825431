package dev.rondo.membership.bus;

import dev.rondo.membership.Identity;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import dev.rondo.membership.proto.ControlProtos.ReportRequest;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Keeps input from the bus until the membership thread takes it. Only the newest input of each kind is kept, so the
 * inbox cannot grow, however fast the other nodes send. Thread-safe: the threads of the bus put, the
 * membership thread takes.
 *
 * <p>It drops a published table from a node outside the view, or from an earlier view. Such a table can wait in a
 * socket until a split ends. Its epoch may be the highest, and it may give this node the slots of a primary on its own
 * side. If a table arrives before the view that adds its sender, the coordinator repeats it. A table in the answer to
 * a membership check is taken from any node, because this node asks when its view may be wrong.
 */
final class ControlInbox implements Bus.Listener {

    /** A request for a report, and its sender. */
    record Question(Identity from, ReportRequest request) {}

    private final MembershipCheck membershipCheck;
    private final Runnable wake;

    private final AtomicReference<Bus.@Nullable ViewOfBus> view = new AtomicReference<>();
    private final AtomicReference<@Nullable SlotTable> table = new AtomicReference<>();
    private final AtomicReference<@Nullable String> refusal = new AtomicReference<>();
    private final AtomicReference<@Nullable Question> question = new AtomicReference<>();
    private final Map<Identity, ControlCodec.Report> reports = new ConcurrentHashMap<>();
    private final Map<Identity, Boolean> closedSockets = new ConcurrentHashMap<>();
    private volatile Bus.ViewOfBus lastView = Bus.ViewOfBus.NONE; // unlike view, never cleared

    /**
     * Creates an empty inbox.
     *
     * @param membershipCheck receives messages about who is still a member
     * @param wake wakes up the membership thread
     */
    ControlInbox(MembershipCheck membershipCheck, Runnable wake) {
        this.membershipCheck = membershipCheck;
        this.wake = wake;
    }

    // ---- any thread ----

    @Override
    public void view(Bus.ViewOfBus next) {
        lastView = next;
        view.set(next);
        wake.run();
    }

    @Override
    public void socketsClosed(Identity member, boolean answered) {
        closedSockets.put(member, answered);
        wake.run();
    }

    @Override
    @SuppressWarnings("ImpossibleNullComparison") // see "case null"
    public void received(Identity from, ControlMessage message) throws IOException {
        switch (message.getKindCase()) {
            case TABLE -> {
                if (isMember(from) && message.getTable().getViewId() >= lastView.id()) {
                    keepNewer(SlotTable.fromProto(message.getTable().getTable()));
                }
            }
            case REPORT ->
                reports.merge(
                        from, ControlCodec.readReport(message.getReport()), (a, b) -> b.number() > a.number() ? b : a);
            case REPORT_REQUEST -> question.set(new Question(from, message.getReportRequest()));
            case REFUSAL -> refusal.set(message.getRefusal());
            case MEMBERSHIP_QUERY -> membershipCheck.asked(from, message.getMembershipQuery());
            case MEMBERSHIP_STATUS -> {
                ControlCodec.MembershipStatus status = ControlCodec.readMembershipStatus(message.getMembershipStatus());
                if (status.asked() && status.table().epoch() != 0 && (isMember(from) || membershipCheck.isAsking())) {
                    keepNewer(status.table());
                }
                membershipCheck.told(from, status);
            }
            case CONDITION_NOTICE, KIND_NOT_SET -> {} // for the bus itself, or from a newer release
            case null -> throw new NullPointerException(); // with this case, javac demands all others
        }
        wake.run();
    }

    private boolean isMember(Identity node) {
        return lastView.members().contains(node);
    }

    private void keepNewer(SlotTable next) {
        table.accumulateAndGet(
                next,
                (known, other) -> known == null || (other != null && other.epoch() > known.epoch()) ? other : known);
    }

    // ---- the membership thread ----

    /** The newest view, which stays here until {@link #isTaken}. */
    Bus.@Nullable ViewOfBus view() {
        return view.get();
    }

    /** Removes a view that this node follows now. A newer view that has arrived since then stays. */
    void isTaken(Bus.ViewOfBus taken) {
        view.compareAndSet(taken, null);
    }

    @Nullable SlotTable takeTable() {
        return table.getAndSet(null);
    }

    @Nullable String takeRefusal() {
        return refusal.getAndSet(null);
    }

    @Nullable Question takeQuestion() {
        return question.getAndSet(null);
    }

    /** Keeps a question for later, unless a newer one has arrived. */
    void putBack(Question early) {
        question.compareAndSet(null, early);
    }

    Map<Identity, ControlCodec.Report> takeReports() {
        return drain(reports);
    }

    /** The members with sockets that have closed since the last call, and whether they have answered after all. */
    Map<Identity, Boolean> takeClosedSockets() {
        return drain(closedSockets);
    }

    /** Removes and returns the entries of a concurrent map. An entry that arrives meanwhile is returned, or stays. */
    static <V> Map<Identity, V> drain(Map<Identity, V> inbox) {
        Map<Identity, V> taken = new HashMap<>();
        for (Identity from : List.copyOf(inbox.keySet())) {
            V received = inbox.remove(from);
            if (received != null) {
                taken.put(from, received);
            }
        }
        return taken;
    }
}
