package dev.rondo.server.cluster.table;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.failover.FailoverPolicy;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.SimulatedBus;
import dev.rondo.server.cluster.SimulatedDisk;
import dev.rondo.server.cluster.SimulatedPlanner;
import dev.rondo.server.cluster.SimulationTrace;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.replication.fullsync.SyncStats;
import dev.rondo.server.types.BuiltIns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The nodes of a simulation, their last reports, and the coordinator that makes slot tables from the reports of the
 * present members. The simulation decides which nodes are members, and when something happens.
 */
public final class SimulatedMembers {
    static {
        // The key of SeededHash decides in which order a slot's entries are copied, so a schedule replays only with the
        // same key. Maven fixes it for all tests. This line fixes it if a simulation is started in another way.
        System.getProperties().putIfAbsent("rondo.hash-seed", "1");
    }

    private static final int FIRST_PORT = 7000;

    public final Map<NodeId, SimulatedNode> nodes = new TreeMap<>();
    public final SimulatedBus bus;
    public SlotTable newest = SlotTable.NONE;
    private SlotTable shared = SlotTable.NONE; // the newest table of several members
    private final Random random;
    private final int[] slots;
    private final SimulatedPlanner planner;
    private final LongSupplier nanoTime;
    private final SimulationTrace trace;
    private final List<SimulatedNode> incarnations = new ArrayList<>();
    private final Map<NodeId, SlotReport> reports = new HashMap<>();
    /** Also from earlier views. */
    private final Map<Member, SlotReport> lastReports = new HashMap<>();

    private final StringBuilder log = new StringBuilder();
    private long epoch;
    private long incarnation;
    /** Streams and requests are numbered from the incarnation on. */
    private static final long STREAMS_OF_A_LIFE = 1 << 20;

    public SimulatedMembers(Random random, int[] slots, int copies, LongSupplier nanoTime, SimulationTrace trace) {
        this.random = random;
        this.slots = slots;
        this.bus = new SimulatedBus(random);
        this.planner = new SimulatedPlanner(random, slots, copies);
        this.nanoTime = nanoTime;
        this.trace = trace;
    }

    /** Returns the member with this number, in its first incarnation. */
    public static Member member(int number) {
        return member(number, (number + 1) * STREAMS_OF_A_LIFE);
    }

    private static Member member(int number, long incarnation) {
        NodeId id = new NodeId(String.format("%040d", number + 1));
        int port = FIRST_PORT + number;
        return new Member(id, incarnation, "127.0.0.1", port, port + 10_000, "", 1);
    }

    /** Starts a node without data, as a new incarnation. */
    SimulatedNode start(int number) {
        return start(number, new SimulatedDisk());
    }

    /** Starts a node with what the disk has, as a new incarnation. */
    public SimulatedNode start(int number, SimulatedDisk disk) {
        incarnation += STREAMS_OF_A_LIFE;
        Member member = member(number, incarnation);
        SimulatedNode node = new SimulatedNode(
                member, bus, random, nanoTime, trace, disk, () -> Keyspace.ofSlots(BuiltIns.TYPES, slots));
        nodes.put(member.id(), node);
        incarnations.add(node);
        return node;
    }

    /** Removes a node that has died. */
    public void remove(SimulatedNode node) {
        bus.disconnect(node.id());
        nodes.remove(node.id());
    }

    public static int number(SimulatedNode node) {
        return number(node.member);
    }

    static int number(Member member) {
        return member.port() - FIRST_PORT;
    }

    SimulatedNode any(List<SimulatedNode> some) {
        return some.get(random.nextInt(some.size()));
    }

    // ---- the coordinator ----

    public void report(SimulatedNode node) {
        node.hasNews = false;
        SlotReport report = new SlotReport(node.member, node.table.epoch(), SlotTable.NONE, node.slotInventory());
        reports.put(node.id(), report);
        lastReports.put(node.member, report);
    }

    /** Reports what the coordinator does not know yet. Returns false if there is nothing to report. */
    boolean reportNews(SimulatedNode node) {
        boolean news = node.hasNews || !reports.containsKey(node.id());
        if (news) {
            report(node);
        }
        return news;
    }

    /** Changes the members. Each member learns this at its own time, and reports before the coordinator plans. */
    public void viewChanged(List<SimulatedNode> members) {
        reports.clear();
        Set<Member> view = new HashSet<>();
        members.forEach(node -> view.add(node.member));
        members.forEach(node -> node.nextView = view);
    }

    /**
     * Makes the next table. Returns false if nothing has changed.
     *
     * @param move whether other nodes become owners; then all members report first, as if a member had come or gone
     */
    public boolean plan(boolean move, List<SimulatedNode> members) {
        if (move) {
            reports.clear();
        }
        members.stream().filter(node -> !reports.containsKey(node.id())).forEach(this::report);
        List<SlotReport> ofMembers =
                members.stream().map(node -> reports.get(node.id())).toList();
        SlotTable base = FailoverPolicy.base(newest, shared, ofMembers);
        return publish(planner.plan(++epoch, base, ofMembers, move, true), members);
    }

    /**
     * Makes the next table although one member has not reported on the view. Returns false if nothing has changed. A
     * new coordinator knows nothing of that member, and an old one has its last report.
     */
    boolean planWithout(SimulatedNode silent, List<SimulatedNode> members) {
        note(number(silent) + " does not report");
        List<SlotReport> known = new ArrayList<>();
        for (SimulatedNode node : members) {
            if (node != silent) {
                report(node);
                known.add(reports.get(node.id()));
            } else if (lastReports.containsKey(node.member) && random.nextBoolean()) {
                known.add(lastReports.get(node.member));
            } else if (node.member.equals(newest.member(node.id()))) {
                known.add(new SlotReport(node.member, 0, SlotTable.NONE, SlotInventory.NONE));
            }
        }
        reports.remove(silent.id());
        return !FailoverPolicy.needsAllReports(newest, known)
                && publish(planner.plan(++epoch, newest, known, false, false), members);
    }

    /** Lets an excluded node notice that it is alone, and make a table for itself, as one side of a split does. */
    public void planAlone(SimulatedNode node) {
        node.getsNoTables = false;
        node.nextView = Set.of(node.member);
        node.hear();
        SlotReport report = new SlotReport(node.member, node.table.epoch(), SlotTable.NONE, node.slotInventory());
        SlotTable own = planner.plan(++epoch, node.table, List.of(report), false, true);
        note(number(node) + " alone: " + describe(own));
        node.nextTable = own;
        node.hear();
    }

    /** Lets the coordinator continue from the table of a node that returns, if the node has made a newer one. */
    public void adoptTableOf(SimulatedNode node) {
        if (node.table.epoch() > newest.epoch()) {
            newest = node.table;
        }
    }

    private boolean publish(SlotTable next, List<SimulatedNode> members) {
        boolean same = newest.members().equals(next.members());
        for (int slot : slots) {
            same &= newest.owners(slot).equals(next.owners(slot))
                    && newest.target(slot).equals(next.target(slot));
        }
        if (!same) {
            newest = next;
            shared = next.members().size() > 1 ? next : shared;
            members.forEach(node -> node.nextTable = next);
            note(describe(next));
        }
        return !same;
    }

    private String describe(SlotTable table) {
        StringBuilder text = new StringBuilder("table " + table.epoch());
        for (int slot : slots) {
            text.append(' ').append(slot).append('=');
            table.owners(slot).forEach(member -> text.append(number(member)));
            text.append('>');
            table.target(slot).forEach(member -> text.append(number(member)));
        }
        return text.toString();
    }

    /** See {@link SimulatedNode#assertCopiesAgree}. */
    void assertCopiesAgree() {
        try {
            SimulatedNode.assertCopiesAgree(nodes.values(), slots);
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + log, e);
        }
    }

    // ---- logs and stats ----

    /** Logs an event, as a help to find out why a schedule fails. */
    void note(String event) {
        log.append(event).append('\n');
        trace.event(event);
    }

    /** All logged events. */
    public String log() {
        return log.toString();
    }

    /** Number of slots that any node, including dead ones, has served from outdated copies. */
    long takenOutdated() {
        return incarnations.stream()
                .mapToLong(node -> node.roles.takenOutdated.sum())
                .sum();
    }

    /** Sum of a figure over all nodes, including dead ones. */
    long sum(Function<SyncStats, LongAdder> figure) {
        return incarnations.stream()
                .mapToLong(node -> figure.apply(node.replication.syncStats()).sum())
                .sum();
    }
}
