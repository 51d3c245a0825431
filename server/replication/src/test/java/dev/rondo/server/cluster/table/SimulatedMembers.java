package dev.rondo.server.cluster.table;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.failover.FailoverPolicy;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.SimulatedBus;
import dev.rondo.server.cluster.SimulatedDisk;
import dev.rondo.server.cluster.SimulatedPlanner;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.types.BuiltIns;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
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
    private final Map<NodeId, SlotReport> reports = new HashMap<>();

    private long epoch;
    private long incarnation;
    /** Streams and requests are numbered from the incarnation on. */
    private static final long STREAMS_OF_A_LIFE = 1 << 20;

    public SimulatedMembers(Random random, int[] slots, int copies, LongSupplier nanoTime) {
        this.random = random;
        this.slots = slots;
        this.bus = new SimulatedBus(random);
        this.planner = new SimulatedPlanner(random, slots, copies);
        this.nanoTime = nanoTime;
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

    /** Starts a node with what the disk has, as a new incarnation. */
    public SimulatedNode start(int number, SimulatedDisk disk) {
        incarnation += STREAMS_OF_A_LIFE;
        Member member = member(number, incarnation);
        SimulatedNode node = new SimulatedNode(
                member,
                bus,
                random,
                nanoTime,
                disk,
                () -> Keyspace.ofSlots(NodeRuntime.system(), BuiltIns.TYPES, slots));
        nodes.put(member.id(), node);
        return node;
    }

    /** Removes a node that has died. */
    public void remove(SimulatedNode node) {
        bus.disconnect(node.id());
        nodes.remove(node.id());
    }

    public static int number(SimulatedNode node) {
        return node.member.port() - FIRST_PORT;
    }

    // ---- the coordinator ----

    public void report(SimulatedNode node) {
        node.hasChanged = false;
        SlotReport report = new SlotReport(node.member, node.table.epoch(), SlotTable.NONE, node.slotInventory());
        reports.put(node.id(), report);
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

    /** Lets an excluded node notice that it is alone, and make a table for itself, as one side of a split does. */
    public void planAlone(SimulatedNode node) {
        node.getsNoTables = false;
        node.nextView = Set.of(node.member);
        node.hear();
        SlotReport report = new SlotReport(node.member, node.table.epoch(), SlotTable.NONE, node.slotInventory());
        node.nextTable = planner.plan(++epoch, node.table, List.of(report), false, true);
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
        }
        return !same;
    }
}
