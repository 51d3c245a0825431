package dev.rondo.membership.bus;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.AwayMember;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The membership thread and its work. The thread takes views, tables and questions from the {@link ControlInbox},
 * reports what this node holds, and calls the listener. While this node leads, it also executes the steps of the
 * {@link Coordinator}. Any thread may read the table and the members. All other state is confined to the membership
 * thread.
 *
 * <p>The class is long because all of this happens in one order, on one thread.
 */
final class Membership implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    /** Delay before failed work is tried again. */
    private static final long RETRY_NS = 200_000_000;

    /**
     * If the thread wakes up later than planned by this time, the process did not run. The silence of other nodes in
     * that time means nothing.
     */
    private static final long STANDSTILL_NS = 100_000_000;

    /** Minimum time between two reports of changes. Each report walks through all slots. */
    private static final long REPORT_INTERVAL_NS = 100_000_000;

    private static final long NOT_DUE = Long.MAX_VALUE;
    /** 1.5 times the timeout of failure detection, in nanoseconds for each millisecond of that timeout. */
    private static final long ALONE_PER_HEARTBEAT_TIMEOUT_NS = 1_500_000;

    private final NodeRuntime runtime;
    private final ClusterListener listener;
    private final Identity identity;
    private final ScheduledExecutorService executor;
    private final AtomicBoolean awake = new AtomicBoolean();
    private final AtomicBoolean rejoining = new AtomicBoolean();
    private final Bus bus;
    private final MembershipCheck membershipCheck;
    private final ControlInbox inbox;
    private final Debounce nextReport = new Debounce(REPORT_INTERVAL_NS);

    // Read by all threads.
    private volatile Member self;
    private volatile MemberState state = MemberState.UP;
    /** The state that the node would have if it were neither stopping nor leaving. */
    private volatile MemberState runningState = MemberState.UP;
    /** The nodes that an operator has declared gone here, as long as the table counts on them. */
    private final Set<Identity> dismissed = ConcurrentHashMap.newKeySet();
    /** The cluster's directives, including changes that were made here since the newest table. */
    private volatile ClusterSettings settings;

    private volatile SlotTable table = SlotTable.NONE;
    private volatile List<Member> reachable;
    private volatile boolean coordinates;
    private volatile @Nullable NodeId leader;
    private volatile boolean started;
    private volatile boolean closed;

    // Confined to the membership thread.
    /** When the thread last woke up. All work until its next sleep uses this time. */
    private long nowNs;
    /** When the thread must wake up at the latest. */
    private long dueNs = NOT_DUE;

    private final Coordinator coordinator;
    /** Members that tables have named. They stay while they are in the view or in the newest table. */
    private final Map<Identity, Member> known = new HashMap<>();

    private final Suspicions suspicions = new Suspicions();
    private Set<Identity> suspects = Set.of();
    private Bus.ViewOfBus view = Bus.ViewOfBus.NONE;
    /** The table that the listener follows, and the members that it was last notified of. */
    private SlotTable actedBy = SlotTable.NONE;

    /** The cluster of the last table that has named this node, also before a restart. */
    private long clusterId;

    private List<Member> told;
    private long answeredRound;
    private long reportNumber;
    private @Nullable Future<?> alarm;
    private boolean refusedOnce;

    /** Joins the bus; for the parameters see {@link Cluster#start}. */
    Membership(
            NodeRuntime runtime,
            GroupChannel.Factory channels,
            BusConfig config,
            Member self,
            SlotTable knownTable,
            ClusterListener listener)
            throws IOException {
        this.runtime = runtime;
        this.nowNs = runtime.nanoTime();
        this.listener = listener;
        this.self = self;
        this.settings = config.settings();
        this.identity = Identity.of(self);
        this.reachable = List.of(self);
        this.told = reachable;
        this.clusterId = knownTable.clusterId();
        this.coordinator = new Coordinator(config, knownTable, runtime.newRandom(), runtime::wallMs);
        long aloneNs = config.heartbeatTimeoutMs() * ALONE_PER_HEARTBEAT_TIMEOUT_NS;
        this.membershipCheck = new MembershipCheck(identity, this::post, listener, this::apply, aloneNs);
        this.inbox = new ControlInbox(membershipCheck, this::wake);
        this.executor = runtime.newScheduler("rondo-membership-" + config.busPort());
        try {
            this.bus = new Bus(runtime, channels, config, identity, inbox);
        } catch (IOException e) {
            executor.shutdownNow();
            throw e;
        }
        started = true;
        wake();
    }

    // ---- any thread ------------------------------------------------------------------------------------------------

    Bus bus() {
        return bus;
    }

    SlotTable table() {
        return table;
    }

    Identity identity() {
        return identity;
    }

    List<Member> reachable() {
        return reachable;
    }

    boolean coordinates() {
        return coordinates;
    }

    @Nullable NodeId leader() {
        return leader;
    }

    boolean isClosed() {
        return closed;
    }

    void inventoryChanged() {
        if (nextReport.request(runtime.nanoTime())) {
            wake();
        }
    }

    void setZoneAndWeight(String zone, int weight) {
        synchronized (this) {
            if (self.zone().equals(zone) && self.weight() == weight) {
                return;
            }
            self = self.withZone(zone).withWeight(weight);
        }
        reportSoon();
    }

    void setState(MemberState next) {
        synchronized (this) {
            if (next == MemberState.UP || next == MemberState.UNFIT) {
                runningState = next;
            }
            boolean isRunning = state == MemberState.UP || state == MemberState.UNFIT;
            if (next == state || !isRunning && next != MemberState.LEAVING) {
                return;
            }
            state = next;
        }
        reportSoon();
    }

    void stay() {
        synchronized (this) {
            state = runningState;
        }
        reportSoon();
    }

    /** Declares a node gone. Returns false if it is not away. */
    boolean dismiss(NodeId node) {
        for (AwayMember each : table.away()) {
            if (each.member().id().equals(node)) {
                dismissed.add(Identity.of(each.member()));
                reportSoon();
                return true;
            }
        }
        return false;
    }

    CompletableFuture<SlotReport> freshReport() {
        return CompletableFuture.supplyAsync(() -> myReport(SlotTable.NONE), executor);
    }

    /** See {@link Cluster#change}. */
    void change(String name, ClusterSettings.Value value) {
        synchronized (this) {
            ClusterSettings.Value present = settings.values().get(name);
            if (present != null
                    && (present.version() >= value.version() || present.text().equals(value.text()))) {
                return;
            }
            settings = settings.changed(Map.of(name, value.text()), value.version());
        }
        reportSoon();
    }

    /** Names this version in all further reports, unless they have a newer one. */
    synchronized void raiseVersion(ClusterVersion version) {
        if (version.allows(settings.version())) {
            settings = settings.withVersion(version);
        }
    }

    void reportSoon() {
        if (nextReport.requestUrgently(runtime.nanoTime())) {
            wake();
        }
    }

    void checkMembership() {
        if (membershipCheck.request()) {
            wake();
        }
    }

    void announce(NodeCondition condition) {
        membershipCheck.withdrawn(condition == NodeCondition.WITHDRAWN); // before any other node can take over
        bus.announce(condition);
    }

    void execute(Runnable task) {
        executor.execute(task);
    }

    /** Notifies the other nodes and stops. */
    @Override
    public void close() {
        closed = true;
        bus.close();
        executor.shutdownNow();
    }

    /** Stops without notifying the other nodes, as a crash of the process would. */
    void crash() {
        closed = true;
        executor.shutdownNow();
        bus.channel().crash();
    }

    private void wake() {
        if (started && !awake.getAndSet(true)) {
            try {
                executor.execute(this::work);
            } catch (RejectedExecutionException e) {
                LOG.trace("closed", e);
            }
        }
    }

    // ---- the membership thread -------------------------------------------------------------------------------------

    private void work() {
        awake.set(false);
        if (closed) {
            return; // new input only shows that this node leaves
        }
        nowNs = runtime.nanoTime();
        long missedNs = dueNs == NOT_DUE ? 0 : nowNs - dueNs;
        if (missedNs > STANDSTILL_NS) {
            coordinator.stoodStill(missedNs);
            membershipCheck.stoodStill(missedNs);
        }
        long waitNs;
        try {
            waitNs = takeAll();
        } catch (RuntimeException | Error e) { // the executor would swallow it
            LOG.error("the membership of this node stumbled; it tries again", e);
            waitNs = RETRY_NS;
        }
        dueNs = waitNs == NOT_DUE ? NOT_DUE : nowNs + Math.max(waitNs, 0);
        try {
            if (alarm != null) {
                alarm.cancel(false);
            }
            alarm = waitNs == NOT_DUE || closed
                    ? null
                    : executor.schedule(this::wake, Math.max(waitNs, 0), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.trace("closed", e);
        }
    }

    /**
     * Does all pending work and returns the maximum time until the next run. A view or table counts as taken only after
     * the listener was notified, so that the next run repairs a failure.
     */
    private long takeAll() {
        takeView();
        long suspectedNs = takeSuspicions();
        takeTable();
        takeReports();
        takeRefusal();
        long inquiryNs = inquire();
        report();
        long waitNs = Math.min(suspectedNs, Math.min(inquiryNs, coordinate()));
        Identity missing = membershipCheck.missing(view.members(), nowNs);
        if (missing != null) {
            rejoin(missing);
        }
        return Math.min(waitNs, nextReport.waitNs(nowNs));
    }

    private void rejoin(Identity missing) {
        if (rejoining.getAndSet(true)) {
            return;
        }
        LOG.warn(
                "node {} goes on without this one, which hears it, and the bus does not bring them together;"
                        + " joining anew: {}",
                missing.id(),
                bus.channel().state());
        runtime.spawn("rondo-bus-rejoin", () -> {
            try {
                bus.channel().rejoin();
            } catch (IOException | RuntimeException | Error e) {
                LOG.error("this node could not join anew; it tries again", e);
            } finally {
                rejoining.set(false);
            }
        });
    }

    private void takeView() {
        Bus.ViewOfBus next = inbox.view();
        if (next == null) {
            return;
        }
        membershipCheck.viewChanges(view.members(), next.members(), table.epoch(), nowNs);
        view = next;
        leader = next.members().isEmpty() ? null : next.members().get(0).id();
        coordinates = !next.members().isEmpty() && next.members().get(0).equals(identity);
        if (coordinates) {
            coordinator.lead(next.id(), next.members(), nowNs);
            coordinator.supported(next.supported());
            coordinator.awaits(next.awaited());
            coordinator.withdrawn(next.withdrawn());
        } else {
            coordinator.rest();
            inbox.takeReports();
        }
        tellReachable();
        inbox.isTaken(next);
    }

    /** Runs after {@link #takeView}, so that a member that has left never counts as present in between. */
    private long takeSuspicions() {
        inbox.takeClosedSockets().forEach((member, answered) -> {
            if (answered) {
                suspicions.answered(member, nowNs);
            } else {
                suspicions.closed(member, nowNs);
            }
        });
        Set<Identity> next = suspicions.among(view.members(), nowNs);
        if (!next.equals(suspects)) {
            listener.suspected(next);
            suspects = next;
        }
        return suspicions.waitNs(nowNs);
    }

    private void takeTable() {
        SlotTable next = inbox.takeTable();
        if (next != null && isForAnotherIncarnation(next)) {
            coordinator.adopt(next);
        } else if (next != null) {
            adopt(next);
        }
        act();
    }

    /**
     * Tables go to the whole view, also to a node that is not admitted yet. Its id may belong to another process, for
     * example if its folder is a copy. It must not take the slots of that process for its own.
     */
    private boolean isForAnotherIncarnation(SlotTable next) {
        Member named = next.member(identity.id());
        return table.member(identity.id()) == null && named != null && named.incarnation() != identity.incarnation();
    }

    private void apply(SlotTable next) {
        adopt(next);
        act();
    }

    private void adopt(SlotTable next) {
        coordinator.adopt(next);
        if (next.epoch() > table.epoch()) {
            table = next;
            synchronized (this) {
                settings = settings.follow(next.settings());
            }
            next.members().forEach(member -> known.put(Identity.of(member), member));
            bus.accept(Identity.ofAll(next.members()));
        }
    }

    /** Makes the node follow the newest table, unless it does so already. */
    private void act() {
        SlotTable next = table;
        if (next.epoch() > actedBy.epoch()) {
            tellReachable();
            if (next.member(identity.id()) != null) {
                raiseVersion(next.settings().version());
            }
            listener.tableChanged(actedBy, next);
            nextReport.request(nowNs); // confirms the table
            actedBy = next;
            clusterId = next.member(identity.id()) == null ? clusterId : next.clusterId();
        }
    }

    /** Notifies the listener of the members of the view with known addresses, if they have changed. */
    private void tellReachable() {
        List<Member> next = new ArrayList<>();
        next.add(known.getOrDefault(identity, self));
        for (Identity other : view.members()) {
            Member member = known.get(other);
            if (member != null && !other.id().equals(identity.id())) {
                next.add(member);
            }
        }
        known.keySet().removeIf(other -> !view.members().contains(other) && table.member(other.id()) == null);
        next.sort(Comparator.comparing(Member::id));
        if (!next.equals(told)) {
            reachable = List.copyOf(next);
            listener.viewChanged(reachable);
            told = reachable;
        }
    }

    private void takeReports() {
        inbox.takeReports().forEach((from, received) -> {
            if (view.members().contains(from)) {
                coordinator.report(from, received.report(), received.round(), received.number(), nowNs);
            }
        });
    }

    private void takeRefusal() {
        String sentence = inbox.takeRefusal();
        if (sentence != null) {
            refused(sentence);
        }
    }

    private void refused(String sentence) {
        if (!refusedOnce) {
            refusedOnce = true;
            listener.refused(sentence);
        }
    }

    private long inquire() {
        return membershipCheck.work(view.members(), table.epoch(), coordinator.newest(), nowNs);
    }

    private void post(Identity to, ControlMessage message) {
        bus.post(to, message);
    }

    /** Sends a report if one was requested or if there is news. */
    private void report() {
        ControlInbox.Question question = inbox.takeQuestion();
        if (question != null && !view.members().contains(question.from())) {
            // The sender has a view that this node will get soon, or that does not contain this node.
            inbox.putBack(question);
            question = null;
        }
        if (question != null) {
            answeredRound = question.request().getRound();
            boolean hasNewerTable =
                    question.request().getNewestEpoch() < coordinator.newest().epoch();
            sendReport(question.from(), hasNewerTable ? coordinator.newest() : SlotTable.NONE);
        } else if (nextReport.waitNs(nowNs) == 0) {
            sendReport(view.members().isEmpty() ? identity : view.members().get(0), SlotTable.NONE);
        }
    }

    private void sendReport(Identity to, SlotTable with) {
        nextReport.running(nowNs);
        if (to.equals(identity)) {
            reportToMyself();
        } else {
            ControlMessage message =
                    ControlCodec.report(new ControlCodec.Report(answeredRound, ++reportNumber, myReport(with)));
            bus.post(to, message);
        }
    }

    private SlotReport myReport(SlotTable with) {
        dismissed.removeIf(node -> table.state(node.id()) != MemberState.AWAY);
        return new SlotReport(
                self,
                actedBy.epoch(),
                with,
                listener.slotInventory(),
                settings,
                clusterId,
                state,
                listener.memory(),
                dismissed);
    }

    private void reportToMyself() {
        long round = coordinator.round();
        coordinator.report(identity, myReport(SlotTable.NONE), round, ++reportNumber, nowNs);
    }

    /**
     * Executes the next step of the coordinator while this node leads; returns the maximum time until the next step.
     */
    private long coordinate() {
        if (!coordinator.leads() || !membershipCheck.isSure()) {
            return NOT_DUE; // other nodes may have excluded this one, so what it knows about them may be old
        }
        if (inbox.view() != null) {
            return 0; // another node may have become the coordinator while this thread was stuck
        }
        Coordinator.Step step = coordinator.step(nowNs);
        ControlMessage question = ControlCodec.reportRequest(coordinator.round(), coordinator.knownEpoch());
        for (Identity member : step.ask()) {
            if (member.equals(identity)) {
                reportToMyself();
            } else {
                bus.post(member, question);
            }
        }
        if (!step.remind().isEmpty()) {
            ControlMessage newest = ControlCodec.table(view.id(), coordinator.newest());
            step.remind().forEach(member -> bus.post(member, newest));
        }
        step.refuse().forEach((member, sentence) -> {
            LOG.warn("refused node {}: {}", member.id(), sentence);
            if (member.equals(identity)) {
                refused(sentence);
            } else {
                bus.post(member, ControlCodec.refusal(sentence));
            }
        });
        if (step.publish() != null) {
            publish(step.publish());
        }
        boolean again = !step.ask().isEmpty() || !step.remind().isEmpty() || step.publish() != null;
        return again ? 0 : step.waitNs();
    }

    private void publish(SlotTable next) {
        ControlMessage message = ControlCodec.table(view.id(), next);
        for (Identity member : view.members()) {
            if (!member.equals(identity)) {
                bus.post(member, message);
            }
        }
        LOG.debug("published {}", next);
        apply(next);
    }
}
