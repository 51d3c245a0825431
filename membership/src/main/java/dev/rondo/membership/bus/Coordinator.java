package dev.rondo.membership.bus;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.AwayPolicy;
import dev.rondo.membership.placement.TablePlanner;
import dev.rondo.membership.placement.failover.FailoverPolicy;
import dev.rondo.membership.placement.report.RestoredReplicas;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.AwayMember;
import dev.rondo.membership.placement.table.LastOwners;
import dev.rondo.membership.placement.table.MemberStates;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans the slot tables while this node is the first member of the view. It asks all members what they hold, plans and
 * publishes a table, and repeats this when something changes. Every node has a coordinator, which is idle while another
 * node leads.
 *
 * <p>The class does not use the network. The caller passes in views and reports, and {@link #step} returns what to do
 * next. Confined to the membership thread.
 */
final class Coordinator {

    /** Minimum time between two plans while slots move. A change of the view is planned at once. */
    private static final long PLAN_INTERVAL_NS = 200_000_000;
    /** How long the view must be unchanged before a new cluster assigns its slots without one of its seeds. */
    private static final long BIRTH_QUIET_NS = 300_000_000;
    /** The same while other nodes are known to be starting and have not joined yet. */
    private static final long BOOTSTRAP_WAIT_NS = 5_000_000_000L;

    /** The wait for disks where {@link BusConfig#UNLIMITED} does not apply, such as in a new cluster. */
    private static final long USUAL_DISK_WAIT_NS = 60_000_000_000L;
    /** Number of report timeouts that a new cluster, or one of a single node, waits for silent members. */
    private static final int SILENT_ROUNDS = 5;
    /** How long the view and the memory of the members must be steady before slots move to balance bytes. */
    private static final long STABLE_NS = 10_000_000_000L;

    private static final long NS_PER_MS = 1_000_000;
    private static final long NS_PER_S = 1_000_000_000;

    private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

    /**
     * What to do now.
     *
     * @param ask members to ask for a report
     * @param remind members to send the newest table to again
     * @param publish the table to send to all members, or null
     * @param refuse members to refuse, with the reason
     * @param waitNs maximum time until the next call
     */
    record Step(
            List<Identity> ask,
            List<Identity> remind,
            @Nullable SlotTable publish,
            Map<Identity, String> refuse,
            long waitNs) {

        static Step waiting(List<Identity> ask, List<Identity> remind, long waitNs) {
            return new Step(ask, remind, null, Map.of(), waitNs);
        }
    }

    private record Entry(SlotReport report, long number) {}

    private final BusConfig config;
    private final long reportTimeoutNs;
    private final long diskWaitNs;
    private final int seeds;

    /** The number of addresses in join. One may be a name of this node, so fewer members prove that one is absent. */
    private final int namedNodes;

    private final RandomGenerator random;
    private final LongSupplier wallClockMs;
    private final Epochs epochs;
    private final Debounce nextPlan = new Debounce(PLAN_INTERVAL_NS);

    private List<Identity> view = List.of();
    private long viewId;
    private long round;
    private int awaited;
    private Set<NodeId> withdrawn = Set.of();
    private Map<Identity, ClusterVersion> supported = Map.of();
    private long viewNs;
    private long stableAtNs;
    private boolean awaitsStability; // whether the last plan knew sizes, and was too early to balance them
    private long lastAskNs;
    private long lastTellNs;
    private boolean mustExplainWait;
    private boolean asked;
    private boolean planned;
    private final Map<Identity, Entry> reports = new HashMap<>();
    private final Set<Identity> answered = new HashSet<>();
    private final Set<Identity> refused = new HashSet<>();
    private SlotTable newest;
    private SlotTable shared = SlotTable.NONE; // the newest table of several members
    private boolean waitsWithoutLimit;
    private boolean isAwaiting; // whether the newest table has slots that wait for their last owners

    /**
     * @param known a table from before a restart, or {@link SlotTable#NONE}
     * @param random source of the numbers of rounds and tables
     * @param wallClockMs times absences, which outlast a coordinator
     */
    Coordinator(BusConfig config, SlotTable known, RandomGenerator random, LongSupplier wallClockMs) {
        this.config = config;
        this.reportTimeoutNs = config.reportTimeoutMs() * NS_PER_MS;
        this.diskWaitNs =
                config.diskWaitMs() == BusConfig.UNLIMITED ? USUAL_DISK_WAIT_NS : config.diskWaitMs() * NS_PER_MS;
        this.seeds = BusStack.others(config).size();
        this.namedNodes = (int) config.seeds().stream().distinct().count();
        this.random = random;
        this.wallClockMs = wallClockMs;
        this.newest = known;
        this.epochs = new Epochs(known.epoch(), random);
        adopt(known);
    }

    /** The number of the current round of questions. Answers must carry it. */
    long round() {
        return round;
    }

    /** The newest table this node knows of. */
    SlotTable newest() {
        return newest;
    }

    /** Members must send their table if it has a higher epoch. It may be {@linkplain FailoverPolicy#base needed}. */
    long knownEpoch() {
        return shared.epoch();
    }

    /**
     * Remembers a table from any source if it is the newest one. It may come from the other side of a split. So the
     * members get the next plan, and no reminder with this table.
     */
    void adopt(SlotTable table) {
        planned &= table.epoch() <= newest.epoch();
        remember(table);
    }

    private void remember(SlotTable table) {
        epochs.saw(table.epoch());
        if (table.epoch() > newest.epoch()) {
            newest = table;
        }
        if (table.members().size() > 1 && table.epoch() > shared.epoch()) {
            shared = table;
        }
    }

    /**
     * Called when this node starts to lead the view, and when the view that it leads changes. Starts a new round of
     * questions.
     */
    void lead(long newViewId, List<Identity> members, long nowNs) {
        view = List.copyOf(members);
        viewId = newViewId;
        round = random.nextLong();
        viewNs = nowNs;
        stableAtNs = nowNs + STABLE_NS;
        asked = false;
        planned = false;
        answered.clear();
        refused.retainAll(view);
        reports.keySet().retainAll(view);
        mustExplainWait = true;
    }

    /** Sets the number of nodes that are known to be starting and are not in the view yet. */
    void awaits(int nodes) {
        awaited = nodes;
    }

    /** Sets the newest version that each member supports. */
    void supported(Map<Identity, ClusterVersion> versions) {
        supported = versions;
    }

    /** Sets the nodes that are outside the view only while they are stuck. */
    void withdrawn(Set<NodeId> nodes) {
        withdrawn = nodes;
    }

    /**
     * Called when this process did not run for {@code missedNs}. The silence of other nodes in that time means nothing.
     */
    void stoodStill(long missedNs) {
        viewNs += missedNs;
    }

    /** Called when another node leads. */
    void rest() {
        view = List.of();
        reports.clear();
        answered.clear();
        refused.clear();
    }

    boolean leads() {
        return !view.isEmpty();
    }

    /**
     * Takes a report.
     *
     * @param from the sender; ignored if it is not in the view that this node leads
     * @param inRound the round that the report answers; a report for an earlier round still counts as news
     * @param number grows with every report of the sender; reports older than the known one are ignored
     */
    void report(Identity from, SlotReport report, long inRound, long number, long nowNs) {
        if (!view.contains(from) || !Identity.of(report.member()).equals(from)) {
            return;
        }
        Entry known = reports.get(from);
        if (known != null && known.number >= number) {
            return;
        }
        if (known != null && report.memory().hasJumpedSince(known.report.memory())) {
            stableAtNs = nowNs + STABLE_NS;
        }
        reports.put(from, new Entry(report, number));
        if (report.table().epoch() > 0 && !isStranger(report)) {
            adopt(report.table());
        }
        epochs.saw(Math.max(report.epoch(), report.table().epoch()));
        boolean isFirstAnswer = inRound == round && answered.add(from); // the last plan may have lacked it
        if (isFirstAnswer || !newest.hasMoves()) {
            nextPlan.requestUrgently(nowNs);
        } else {
            nextPlan.request(nowNs);
        }
    }

    /** Whether a node has just started with the table of another cluster than the one that runs here. */
    private boolean isStranger(SlotReport report) {
        long runningId = new ClusterIds(lastReports(), SlotTable.NONE).winner();
        return report.epoch() == 0 && report.clusterId() != 0 && runningId != 0 && report.clusterId() != runningId;
    }

    private List<SlotReport> lastReports() {
        return reports.values().stream().map(Entry::report).toList();
    }

    /** Returns what to do now, and assumes that the caller does it. */
    Step step(long nowNs) {
        if (view.isEmpty()) {
            return Step.waiting(List.of(), List.of(), Long.MAX_VALUE);
        }
        List<Identity> ask = toAsk(nowNs);
        long waitNs = waitNs(nowNs);
        if (waitNs > 0) {
            return remind(ask, Math.min(waitNs, explainWait(nowNs)), nowNs);
        }
        Map<Identity, String> refuse = new LinkedHashMap<>();
        List<SlotReport> admitted = admit(refuse);
        ClusterIds ids = new ClusterIds(admitted, newest);
        admitted.removeIf(report -> isRefused(report, ids.isForeign(report) ? ClusterIds.REFUSAL : null, refuse));
        // A silent member of the other cluster may have such data, too. It keeps that while no table names it.
        admitted.removeIf(report -> ids.isLoser(report) && !answered.contains(Identity.of(report.member())));
        VersionChoice version = new VersionChoice(
                admitted,
                newest,
                ids,
                node -> supported.getOrDefault(
                        node, config.security().versions().newest()));
        admitted.removeIf(report -> isRefused(report, version.refusal(report), refuse));
        ClusterSettings settings = version.applyTo(ClusterSettings.agreed(
                newest.settings(), admitted.stream().map(SlotReport::settings).toList()));
        admitted.removeIf(report -> isRefusedFor(settings, report, refuse));
        boolean complete = answered.size() == view.size();
        waitsWithoutLimit =
                config.waitsWithoutLimit(settings) && admitted.stream().anyMatch(Coordinator::hasLoadedCopy);
        boolean waitsForDisks = waitsWithoutLimit || nowNs - viewNs < diskWaitNs;
        SlotTable plan = plan(admitted, settings, waitsForDisks, nowNs);
        long epoch = epochs.next(viewId, plan, settings.waitsForReplicas() && answered.size() <= 1);
        SlotTable next = plan.numbered(ids.winner() == 0 ? random.nextLong() | 1 : ids.winner(), epoch)
                .with(settings);
        noteAwaiting(waitsForDisks, next);
        boolean someBehind = !planned && admitted.stream().anyMatch(r -> r.epoch() != newest.epoch());
        boolean mustSend = someBehind || next.mustBeSentAfter(newest) || !settings.equals(newest.settings());
        planned = true;
        nextPlan.running(nowNs);
        if (mustSend) {
            logAbsences(next);
            remember(next);
            lastTellNs = nowNs;
            return new Step(ask, List.of(), next, refuse, reportTimeoutNs);
        }
        Step step = remind(ask, idleNs(complete, nowNs), nowNs);
        return new Step(step.ask, step.remind, null, refuse, step.waitNs);
    }

    private SlotTable plan(List<SlotReport> admitted, ClusterSettings settings, boolean waitsForDisks, long nowNs) {
        SlotTable base = FailoverPolicy.base(newest, shared, admitted);
        MemberStates states = AwayPolicy.next(base, admitted, settings.awayTimeoutMs(), wallClockMs.getAsLong());
        if (!settings.placesSlots()) {
            List<Member> members = admitted.stream().map(SlotReport::member).toList();
            return SlotTable.builder(0, members).states(states).build();
        }
        boolean complete = answered.size() == view.size();
        boolean isStable = nowNs - stableAtNs >= 0;
        awaitsStability = !isStable
                && admitted.stream().anyMatch(report -> report.memory().isKnown());
        return TablePlanner.plan(
                0, base, admitted, config.planning(settings, complete, waitsForDisks, withdrawn, states, isStable));
    }

    private void logAbsences(SlotTable next) {
        for (AwayMember each : next.away()) {
            if (newest.state(each.member().id()) != MemberState.AWAY) {
                LOG.info(
                        "Node {} is away. Its place is kept for {} s (away-timeout)",
                        each.member().address(),
                        next.settings().awayTimeoutMs() / 1000);
            }
        }
        for (AwayMember each : newest.away()) {
            if (next.state(each.member().id()) == MemberState.GONE) {
                LOG.warn(
                        "Node {} at {} has not returned. Other nodes take its place, as far as they can",
                        each.member().id(),
                        each.member().address());
            }
        }
    }

    /** Logs why this node waits, but not while others may just be starting. Returns the time until it does. */
    private long explainWait(long nowNs) {
        long dueInNs = viewNs + Math.min(BOOTSTRAP_WAIT_NS, diskWaitNs / 2) - nowNs;
        mustExplainWait &= mayLackData();
        if (mustExplainWait && dueInNs <= 0) {
            mustExplainWait = false;
            LOG.warn(
                    "Not all nodes named in join answer. They may have data on disk, so this node waits up to {} s"
                            + " (restart-timeout) before it begins a new cluster",
                    diskWaitNs / NS_PER_S);
        }
        return mustExplainWait ? dueInNs : Long.MAX_VALUE;
    }

    /**
     * Repeats the newest table to members that have not confirmed it, and asks them for a report. A table can be lost
     * with a link or a thread. Without the repetition, such a member would stay behind until the next table.
     */
    private Step remind(List<Identity> ask, long waitNs, long nowNs) {
        List<Identity> behind = planned ? view.stream().filter(this::isBehind).toList() : List.of();
        if (behind.isEmpty()) {
            return Step.waiting(ask, List.of(), waitNs);
        }
        long dueNs = lastTellNs + reportTimeoutNs - nowNs;
        if (dueNs > 0) {
            return Step.waiting(ask, List.of(), Math.min(waitNs, dueNs));
        }
        lastTellNs = nowNs;
        Set<Identity> asked = new LinkedHashSet<>(ask);
        asked.addAll(behind);
        return Step.waiting(List.copyOf(asked), behind, Math.min(waitNs, reportTimeoutNs));
    }

    private boolean isBehind(Identity member) {
        Entry last = reports.get(member);
        return last != null && last.report.epoch() < newest.epoch() && !refused.contains(member);
    }

    private List<Identity> toAsk(long nowNs) {
        if (answered.size() == view.size() || (asked && nowNs - lastAskNs < reportTimeoutNs)) {
            return List.of();
        }
        asked = true;
        lastAskNs = nowNs;
        return view.stream().filter(identity -> !answered.contains(identity)).toList();
    }

    /** How long to wait before planning; 0 = plan now. */
    private long waitNs(long nowNs) {
        long inViewNs = nowNs - viewNs;
        boolean complete = answered.size() == view.size();
        boolean unborn = newest.epoch() == 0 || isRevival();
        if (!complete) {
            // By the table of a node that was alone, that node would win the slots of all silent members.
            long waitNs = unborn || newest.members().size() == 1 ? SILENT_ROUNDS * reportTimeoutNs : reportTimeoutNs;
            long nextAskNs = lastAskNs + reportTimeoutNs - nowNs;
            if (FailoverPolicy.needsAllReports(newest, lastReports())) {
                return Math.max(1, nextAskNs);
            }
            if (inViewNs < waitNs) {
                return Math.max(1, Math.min(waitNs - inViewNs, nextAskNs));
            }
        }
        if (unborn && inViewNs < birthNs()) {
            return birthNs() - inViewNs;
        }
        if (!planned) {
            return 0;
        }
        return Math.min(nextPlan.waitNs(nowNs), idleNs(complete, nowNs));
    }

    /** How long there is nothing to do if no report comes. */
    private long idleNs(boolean complete, long nowNs) {
        long idleNs = complete ? Long.MAX_VALUE : reportTimeoutNs;
        if (isAwaiting && !waitsWithoutLimit) {
            idleNs = Math.min(idleNs, viewNs + diskWaitNs - nowNs);
        }
        if (awaitsStability) {
            idleNs = Math.min(idleNs, stableAtNs - nowNs);
        }
        for (AwayMember each : newest.away()) {
            long leftMs = each.sinceMs() + newest.settings().awayTimeoutMs() - wallClockMs.getAsLong();
            idleNs = Math.min(idleNs, leftMs * NS_PER_MS);
        }
        return Math.max(0, idleNs);
    }

    /** Whether all members have restarted, and some of them have data on disk. */
    private boolean isRevival() {
        return reports.values().stream()
                        .anyMatch(each -> each.report.slotInventory().restored() != RestoredReplicas.NONE)
                && reports.values().stream()
                        .allMatch(each -> each.report.slotInventory().primary().isEmpty());
    }

    /** Whether a member has a slot only as it was on its disk. Nobody knows for how long others went on without it. */
    private static boolean hasLoadedCopy(SlotReport report) {
        RestoredReplicas restored = report.slotInventory().restored();
        BitSet inMemory = report.slotInventory().held();
        return IntStream.range(0, SlotTable.SLOTS).anyMatch(slot -> restored.has(slot) && !inMemory.get(slot));
    }

    private void noteAwaiting(boolean waitsForDisks, SlotTable next) {
        Map<LastOwners, BitSet> lost = next.lost();
        if (waitsForDisks && !isAwaiting && !lost.isEmpty()) {
            LOG.warn(
                    "{} slots have no primary. They wait for nodes that may have their newest data on disk: {}. {}",
                    slotsOf(lost),
                    away(lost),
                    waitsWithoutLimit
                            ? "If that data is lost for good, CONFIG SET lost-slots reset serves what is left"
                            : "They wait up to " + diskWaitNs / NS_PER_S + " s");
        } else if (isAwaiting && !waitsForDisks) {
            LOG.warn(
                    "These nodes have not returned in time: {}. Their slots are served from the newest copies that are"
                            + " there; lost-slots decides about those without any. Copies of earlier owners are served"
                            + " only after away-timeout",
                    away(newest.lost()));
        }
        isAwaiting = waitsForDisks && !lost.isEmpty();
    }

    private static int slotsOf(Map<LastOwners, BitSet> lost) {
        return lost.values().stream().mapToInt(BitSet::cardinality).sum();
    }

    private Set<NodeId> away(Map<LastOwners, BitSet> lost) {
        Set<NodeId> away = new TreeSet<>();
        lost.keySet().forEach(last -> away.addAll(last.ids()));
        view.forEach(member -> away.remove(member.id()));
        return away;
    }

    /**
     * How long a new cluster waits for more nodes before it assigns its slots. Nodes that are present then get their
     * share at once. Nodes that come later get it slot by slot.
     */
    private long birthNs() {
        if (mayLackData()) {
            return diskWaitNs;
        }
        if (awaited > 0) {
            return BOOTSTRAP_WAIT_NS;
        }
        return view.size() <= seeds ? BIRTH_QUIET_NS : 0;
    }

    /** Whether all members have empty folders, while absent nodes that this one knows of may have data on disk. */
    private boolean mayLackData() {
        return diskWaitNs > 0 && newest.epoch() == 0 && (view.size() == 1 && seeds > 0 || view.size() < namedNodes);
    }

    /** The reports to plan with: one for each node, and none of members that must be refused. */
    private List<SlotReport> admit(Map<Identity, String> refuse) {
        Map<NodeId, Identity> chosen = new LinkedHashMap<>();
        Map<String, Identity> addresses = new HashMap<>();
        for (Identity identity : view) {
            SlotReport report = known(identity);
            if (report == null || refused.contains(identity)) {
                continue;
            }
            Identity same = chosen.get(identity.id());
            if (same != null && answered.contains(same) && answered.contains(identity) && !isRestart(same, identity)) {
                turnAway(identity, "another node with id " + identity.id() + " is already", same, refuse);
                continue;
            }
            if (same != null && !answered.contains(identity)) {
                continue;
            }
            Identity neighbour = addresses.get(report.member().address());
            if (neighbour != null && !neighbour.id().equals(identity.id()) && answered.contains(neighbour)) {
                turnAway(identity, "another node that announces the same address is already", neighbour, refuse);
                continue;
            }
            chosen.put(identity.id(), identity);
            addresses.put(report.member().address(), identity);
        }
        List<SlotReport> admitted = new ArrayList<>();
        for (Identity identity : chosen.values()) {
            SlotReport report = known(identity);
            if (report != null) {
                admitted.add(report);
            }
        }
        return admitted;
    }

    /**
     * Whether a node must be refused because it cannot adopt the cluster's settings. A node that has joined is never
     * refused: its last report may be older than the table that admitted it, and so contain its own configuration.
     */
    private boolean isRefusedFor(ClusterSettings settings, SlotReport report, Map<Identity, String> refuse) {
        Identity node = Identity.of(report.member());
        Member known = newest.member(node.id());
        boolean hasJoined = known != null && Identity.of(known).equals(node);
        return isRefused(report, hasJoined ? null : report.settings().refusal(settings), refuse);
    }

    /** Refuses a node if there is a reason. */
    private boolean isRefused(SlotReport report, @Nullable String reason, Map<Identity, String> refuse) {
        if (reason == null) {
            return false;
        }
        Identity node = Identity.of(report.member());
        refused.add(node);
        refuse.put(node, reason);
        return true;
    }

    private void turnAway(Identity newcomer, String reason, Identity present, Map<Identity, String> refuse) {
        Entry entry = reports.get(present);
        String place = entry == null ? "" : " at " + entry.report.member().address();
        refused.add(newcomer);
        refuse.put(newcomer, reason + " in the cluster" + place);
    }

    /**
     * The member's last report. If there is none, a report based on the newest table, so that the member keeps its
     * slots; null if that table does not contain it.
     */
    private @Nullable SlotReport known(Identity identity) {
        Entry entry = reports.get(identity);
        if (entry != null) {
            return entry.report;
        }
        Member member = newest.member(identity.id());
        return member != null && member.incarnation() == identity.incarnation()
                ? new SlotReport(member, 0, SlotTable.NONE, SlotInventory.NONE).with(newest.state(member.id()))
                : null;
    }

    /** Whether the later incarnation has replaced the earlier one: two processes cannot listen on the same bus port. */
    private boolean isRestart(Identity earlier, Identity later) {
        Entry one = reports.get(earlier);
        Entry two = reports.get(later);
        return one != null
                && two != null
                && one.report.member().host().equals(two.report.member().host())
                && one.report.member().busPort() == two.report.member().busPort();
    }
}
