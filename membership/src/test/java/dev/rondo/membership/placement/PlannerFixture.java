package dev.rondo.membership.placement;

import static dev.rondo.membership.placement.table.SlotTable.SLOTS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.SimulatedCluster.Node;
import java.util.List;
import java.util.stream.IntStream;

/** A simulated cluster of nodes with memory limits. */
abstract class PlannerFixture {
    static final long AWAY_TIMEOUT_MS = 300_000;
    static final long LIMIT_BYTES = 1000L * SLOTS;

    SimulatedCluster sim = new SimulatedCluster(1, SLOTS, 1);

    /** Starts equal nodes, fills each to a percentage of its limit, and returns the first one. */
    Node start(int nodes, int replicas, int percent) {
        sim = new SimulatedCluster(replicas, SLOTS, 1);
        sim.isPrompt = true;
        sim.awayTimeoutMs = AWAY_TIMEOUT_MS;
        IntStream.range(0, nodes).forEach(this::join);
        sim.rest();
        sim.fill(slot -> 10L * percent * nodes / (replicas + 1));
        sim.live.forEach(node -> node.fetched = 0);
        return sim.live.get(0);
    }

    Node join(int number) {
        return sim.join(Samples.member(number), LIMIT_BYTES, false);
    }

    void announce(Node node, MemberState state) {
        sim.announce(node, state);
        sim.rest();
    }

    void stop(Node node) {
        announce(node, MemberState.STOPPING);
        assertEquals(0, held(node));
        crash(node);
    }

    void crash(Node node) {
        sim.crash(node);
        sim.rest();
    }

    void pass(long ms) {
        sim.nowMs += ms;
        sim.rest();
    }

    int fullSyncs() {
        return sim.live.stream().mapToInt(node -> node.fetched).sum();
    }

    int slotsWithOwners(int count) {
        return (int) IntStream.range(0, SLOTS)
                .filter(slot -> sim.newest.owners(slot).size() == count)
                .count();
    }

    List<List<NodeId>> owners() {
        return IntStream.range(0, SLOTS)
                .mapToObj(
                        slot -> sim.newest.owners(slot).stream().map(Member::id).toList())
                .toList();
    }

    MemberState state(Node node) {
        return sim.newest.state(node.member.id());
    }

    static int held(Node node) {
        return node.primary.cardinality() + node.inSync.cardinality();
    }

    static double percentUsed(Node node) {
        return 100.0 * node.memory().usedBytes() / node.limitBytes;
    }
}
