package dev.rondo.server.cluster;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Stands for the Raft groups. Expects every slot to be served soon, and notes the questions. */
final class SimulatedAuthority implements SlotAuthority {
    static final int SLOTS_PER_GROUP = 256;

    final Set<Integer> askedGroups = new TreeSet<>();
    final Map<NodeId, Long> heardAtNs = new HashMap<>();

    @Override
    public boolean isExpected(int slot) {
        askedGroups.add(slot / SLOTS_PER_GROUP);
        return true;
    }

    @Override
    public int slotsPerGroup() {
        return SLOTS_PER_GROUP;
    }

    @Override
    public void membersChanged(List<Member> members) {}

    @Override
    public List<Member> reachable(List<Member> inView) {
        return inView;
    }

    @Override
    public boolean wasHeardAfter(NodeId node, long atNs) {
        return heardAtNs.getOrDefault(node, atNs) - atNs > 0;
    }

    @Override
    public int copiesOfWrites() {
        return 1;
    }

    @Override
    public void received(NodeId from, byte[] buffer, int offset, int length) {}

    @Override
    public boolean yieldTo(Set<NodeId> successors) {
        return false;
    }
}
