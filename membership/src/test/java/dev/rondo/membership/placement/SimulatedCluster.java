package dev.rondo.membership.placement;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.failover.LostSlotPolicy;
import dev.rondo.membership.placement.report.MemoryReport;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.report.SlotSizes;
import dev.rondo.membership.placement.ring.Assignment;
import dev.rondo.membership.placement.ring.HashRing;
import dev.rondo.membership.placement.table.MemberStates;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cluster in one thread: nodes that follow the rules of tables, copies and handovers, and a coordinator that plans on
 * reports which may be old. Tables reach nodes late and copies progress in random portions.
 *
 * <p>These invariants are checked all the time: a slot has one primary at most, a primary has its data, and no plan
 * takes a node above its watermark unless it is a cache or is refilled.
 */
public final class SimulatedCluster {

    private static final int SLOTS = SlotTable.SLOTS;

    /** One simulated node. */
    public static final class Node {
        public Member member;
        public SlotTable table = SlotTable.NONE;
        public final BitSet primary = new BitSet();
        public final BitSet inSync = new BitSet();
        final long[] seqs = new long[SLOTS];
        /** Per slot whom it was handed to, until a table confirms or withdraws it. */
        final Map<Integer, Member> handedTo = new HashMap<>();

        /** Per slot taken over, the epoch by which it was handed over: older tables know nothing of it. */
        final Map<Integer, Long> takenAt = new HashMap<>();

        /** Whether tables may depose this node though it lives: after a split one of two primaries must yield. */
        public boolean mayLoseASplit;

        MemberState state = MemberState.UP;
        SlotSizes sizes = SlotSizes.EMPTY;
        long limitBytes;
        long heapBytes = Long.MAX_VALUE; // what the heap can hold at present
        long diskBytes = Long.MAX_VALUE;
        boolean evicts;
        /** While this is true, the node refuses each slot that it is told to fetch. */
        boolean refuses;

        final BitSet refused = new BitSet();
        /** The number of full syncs to this node. */
        int fetched;

        /** A node without slots that knows no table. */
        public Node(Member member) {
            this.member = member;
        }

        /** What the node holds now. */
        public SlotReport report() {
            return new SlotReport(member, table.epoch(), table, SlotInventory.of(primary, inSync, slot -> seqs[slot]))
                    .with(state)
                    .with(limitBytes == 0 ? MemoryReport.UNKNOWN : memory());
        }

        MemoryReport memory() {
            SlotSizes held = SlotSizes.of(slot -> primary.get(slot) || inSync.get(slot) ? sizes.bytes(slot) : 0);
            long toleratedBytes = limitBytes + limitBytes / 32;
            long refillBytes = Math.min(toleratedBytes, diskBytes);
            return new MemoryReport(
                    limitBytes,
                    toleratedBytes,
                    refillBytes,
                    watermarkBytes(),
                    held.bytes(0, SLOTS),
                    evicts,
                    held,
                    refused);
        }

        long watermarkBytes() {
            return Math.min(Math.min(limitBytes, heapBytes) * 85 / 100, diskBytes);
        }

        private void fetch(int slot, Node from) {
            if (refuses && !inSync.get(slot)) {
                refused.set(slot);
                return;
            }
            fetched += inSync.get(slot) ? 0 : 1;
            inSync.set(slot);
            seqs[slot] = from.seqs[slot];
        }

        /** Follows a table, if it is a newer one. */
        public void apply(SlotTable next) {
            if (next.epoch() <= table.epoch()) {
                return;
            }
            SlotTable previous = table;
            table = next;
            for (int slot = 0; slot < SLOTS; slot++) {
                apply(slot, previous, next);
            }
        }

        private static boolean isSameLife(@Nullable Member now, Member then) {
            return now != null && now.incarnation() == then.incarnation();
        }

        /** Whether the table was made without this node, whose copies are kept until its turn comes. */
        private boolean isWithout(SlotTable next) {
            return !isSameLife(next.member(member.id()), member);
        }

        private boolean isNewOwner(SlotTable next, int slot) {
            return next.target(slot).get(0).id().equals(member.id());
        }

        /** The slot is handed over; both sides then report it. */
        public void handOver(int slot, Node newOwner) {
            primary.clear(slot);
            inSync.set(slot);
            handedTo.put(slot, newOwner.member);
            newOwner.primary.set(slot);
            newOwner.inSync.clear(slot);
            newOwner.handedTo.remove(slot);
            newOwner.takenAt.put(slot, table.epoch());
        }

        /** Whether the node got the slot by a newer table than its own. It then neither gives it up nor hands it on. */
        private boolean isAheadOfTable(int slot) {
            return takenAt.getOrDefault(slot, 0L) > table.epoch();
        }

        private void apply(int slot, SlotTable previous, SlotTable next) {
            if (primary.get(slot) && isAheadOfTable(slot)) {
                return;
            }
            int place = next.ownerIndex(member.id(), slot);
            Member newOwner = handedTo.get(slot);
            if (newOwner != null
                    && (!isSameLife(next.member(newOwner.id()), newOwner) || next.isPrimary(newOwner.id(), slot))) {
                handedTo.remove(slot);
                newOwner = null;
            }
            if (place == 0) {
                if (!primary.get(slot) && newOwner == null) {
                    assertTrue(inSync.get(slot) || next.isBorn(slot), "made primary of slot " + slot + " without data");
                    primary.set(slot);
                    inSync.clear(slot);
                }
            } else if (primary.get(slot) && mayLoseASplit && next.primary(slot) == null) {
                return; // the others have no copy
            } else if (primary.get(slot) && mayLoseASplit && !isNewOwner(next, slot)) {
                primary.clear(slot);
                inSync.set(slot, isWithout(next));
            } else if (primary.get(slot)) {
                assertTrue(isNewOwner(next, slot), "a living primary was deposed in slot " + slot);
            } else if (place < 0 && !isWithout(next)) {
                inSync.clear(slot);
            } else if (place > 0 && !previous.isOwner(member.id(), slot)) {
                inSync.clear(slot);
            }
        }
    }

    private final TablePlanner.Config config;
    final Random random;
    final List<Node> live = new ArrayList<>();
    private final Map<NodeId, SlotReport> lastReports = new HashMap<>();
    final long[] written = new long[SLOTS];
    SlotTable newest = SlotTable.NONE;
    private long epoch = 1;
    long nowMs;
    long awayTimeoutMs;
    boolean needsReplica;
    /** Whether all possible full syncs and handovers happen at once, not in random portions. */
    boolean isPrompt;

    private SlotSizes sizes = SlotSizes.EMPTY;

    SimulatedCluster(int replicas, int maxMoving, long seed) {
        this.config = new TablePlanner.Config(replicas, LostSlotPolicy.WAIT, maxMoving);
        this.random = new Random(seed);
    }

    Node node(NodeId id) {
        return Objects.requireNonNull(find(id));
    }

    private @Nullable Node find(NodeId id) {
        for (Node node : live) {
            if (node.member.id().equals(id)) {
                return node;
            }
        }
        return null;
    }

    void join(int i) {
        join(Samples.member(i), 0, false);
    }

    Node join(Member member, long limitBytes, boolean evicts) {
        return join(member, limitBytes, evicts, Long.MAX_VALUE);
    }

    private Node join(Member member, long limitBytes, boolean evicts, long diskBytes) {
        Node node = new Node(member);
        node.diskBytes = diskBytes;
        node.sizes = sizes;
        node.limitBytes = limitBytes;
        node.evicts = evicts;
        live.add(node);
        view();
        return node;
    }

    /** Clients write until the slots have these sizes. */
    void fill(IntToLongFunction bytesOf) {
        sizes = SlotSizes.of(bytesOf);
        live.forEach(node -> node.sizes = sizes);
        reportAll();
    }

    void announce(Node node, MemberState state) {
        node.state = state;
        view();
    }

    void crash(Node node) {
        live.remove(node);
        lastReports.remove(node.member.id());
        view();
    }

    /** The node returns without data. */
    Node restart(Node dead) {
        Member old = dead.member;
        Member member = new Member(
                old.id(), random.nextLong(), old.host(), old.port(), old.busPort(), old.zone(), old.weight());
        return join(member, dead.limitBytes, dead.evicts, dead.diskBytes);
    }

    /** The node asks to be emptied. */
    void drain(Node node) {
        node.member = node.member.withWeight(0);
        view();
    }

    /** A new view: everybody is asked, but some answers were overtaken by copies and handovers since. */
    private void view() {
        epoch = ((epoch >>> SlotTable.COUNTER_BITS) + 1) << SlotTable.COUNTER_BITS;
        if (newest.epoch() > 0) {
            for (Node node : live) {
                SlotReport last = lastReports.get(node.member.id());
                boolean sameIncarnation = last != null && last.member().incarnation() == node.member.incarnation();
                if (!sameIncarnation
                        || !last.member().equals(node.member)
                        || last.state() != node.state
                        || random.nextBoolean()) {
                    lastReports.put(node.member.id(), node.report());
                }
            }
            plan();
        }
    }

    void reportAll() {
        live.forEach(n -> lastReports.put(n.member.id(), n.report()));
    }

    void plan() {
        MemberStates states = AwayPolicy.next(newest, lastReports.values(), awayTimeoutMs, nowMs);
        SlotTable next =
                TablePlanner.plan(++epoch, newest, lastReports.values(), config.with(states, needsReplica, true));
        if (next.mustBeSentAfter(newest)) {
            live.stream()
                    .filter(node -> node.limitBytes > 0 && !node.evicts)
                    .forEach(node -> checkWatermark(node, next));
            newest = assertDoesNotThrow(() -> SlotTable.fromProto(next.toProto())); // as another coordinator gets it
            assertEquals(next, newest);
        }
    }

    private void checkWatermark(Node node, SlotTable next) {
        NodeId id = node.member.id();
        SlotInventory reported = Objects.requireNonNull(lastReports.get(id)).slotInventory();
        long ownedBytes = 0;
        boolean getsMore = false;
        for (int slot = 0; slot < SLOTS; slot++) {
            if (next.isOwner(id, slot) && !node.refused.get(slot)) {
                ownedBytes += sizes.bytes(slot);
                getsMore |= sizes.bytes(slot) > 0 && !newest.isOwner(id, slot) && reported.seq(slot) < 0;
            }
        }
        boolean hasReturned = next.placement().hasReturned(Identity.of(node.member));
        long mostBytes = hasReturned ? node.memory().refillBytes() : node.watermarkBytes();
        assertFalse(getsMore && ownedBytes > mostBytes, "above the watermark: " + ownedBytes);
    }

    void steps(int count) {
        for (int i = 0; i < count; i++) {
            step();
        }
    }

    private void step() {
        Node node = live.get(random.nextInt(live.size()));
        switch (random.nextInt(6)) {
            case 0, 1 -> node.apply(newest);
            case 2 -> copy(node);
            case 3 -> handOver(node);
            case 4 -> write();
            default -> {
                lastReports.put(node.member.id(), node.report());
                plan();
            }
        }
        checkPrimaries();
    }

    private void copy(Node from) {
        int portion = isPrompt ? 1 : 1 + random.nextInt(4);
        for (int slot = from.primary.nextSetBit(0); slot >= 0; slot = from.primary.nextSetBit(slot + 1)) {
            if (random.nextInt(portion) != 0) {
                continue;
            }
            for (Node to : live) {
                if (to != from && from.table.isOwner(to.member.id(), slot) && to.table.isOwner(to.member.id(), slot)) {
                    to.fetch(slot, from);
                }
            }
        }
    }

    private void handOver(Node from) {
        for (int slot = from.primary.nextSetBit(0); slot >= 0; slot = from.primary.nextSetBit(slot + 1)) {
            Member target = from.table.target(slot).isEmpty()
                    ? from.member
                    : from.table.target(slot).get(0);
            Node newOwner = target.id().equals(from.member.id()) || target.weight() == 0 ? null : find(target.id());
            if (newOwner != null
                    && newOwner.inSync.get(slot)
                    && (isPrompt || random.nextInt(3) != 0)
                    && !from.isAheadOfTable(slot)) {
                from.handOver(slot, newOwner);
            }
        }
    }

    private void write() {
        for (Node node : live) {
            for (int slot = node.primary.nextSetBit(0); slot >= 0; slot = node.primary.nextSetBit(slot + 7)) {
                written[slot]++;
                node.seqs[slot] = written[slot];
                for (Node other : live) {
                    if (other.inSync.get(slot)) {
                        other.seqs[slot] = written[slot];
                    }
                }
            }
        }
    }

    private void checkPrimaries() {
        BitSet seen = new BitSet();
        for (Node node : live) {
            assertFalse(seen.intersects(node.primary), "two primaries at once");
            seen.or(node.primary);
        }
    }

    /** Goes on until nothing changes any more. */
    void rest() {
        int quiet = 0;
        for (int round = 0; quiet < (isPrompt ? 1 : 3); round++) {
            assertTrue(round < 400, "never comes to rest");
            long before = newest.epoch();
            live.forEach(n -> n.apply(newest));
            live.forEach(this::copy);
            write();
            live.forEach(this::handOver);
            checkPrimaries();
            reportAll();
            plan();
            quiet = newest.epoch() == before && isAtRest() ? quiet + 1 : 0;
        }
    }

    /** Lets everything come to rest, and checks that it is the ideal then. */
    void settle() {
        rest();
        assertEquals(Map.of(), newest.lost(), "slots without any copy, which can't reach the ideal");
        List<Member> members = live.stream().map(n -> n.member).toList();
        Assignment reached = Assignment.of(
                slot -> newest.owners(slot).stream().map(Member::id).toList());
        assertEquals(reached, HashRing.assign(reached, members, config.replicas()), "the ideal");
    }

    private boolean isAtRest() {
        for (int slot = 0; slot < SLOTS; slot++) {
            if (newest.isMoving(slot)) {
                return false;
            }
            for (Member owner : newest.owners(slot)) {
                Node node = node(owner.id());
                if (!node.primary.get(slot) && !node.inSync.get(slot)) {
                    return false;
                }
            }
        }
        return true;
    }
}
