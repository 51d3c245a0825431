package dev.rondo.membership.placement.table;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.proto.PlacementProtos;
import java.util.Comparator;
import java.util.List;

/**
 * Where the slots belong when all nodes are there and have room. A restart does not change it. Immutable; any thread.
 *
 * @param shares the nodes that the slots were divided among, sorted by id
 * @param places the nodes of each slot, primary first
 */
public record Placement(List<Share> shares, SlotMap<List<NodeId>> places) {
    /** No slot has a place. Tables of commit mode {@code raft} have this placement. */
    public static final Placement NONE = new Placement(List.of(), SlotMap.all(List.of()));

    /**
     * A node at the time when the slots were divided.
     *
     * @param limitBytes its memory limit; 0 if it is unknown
     */
    public record Share(Member member, long limitBytes) {
        public NodeId id() {
            return member.id();
        }
    }

    /** Sorts the shares. */
    public Placement {
        shares = shares.stream().sorted(Comparator.comparing(Share::id)).toList();
    }

    /** The nodes that the slot belongs on, primary first. They need not be alive. */
    public List<NodeId> owners(int slot) {
        return places.get(slot);
    }

    /** Whether a process has its places from an earlier one: the node has restarted, or has replaced another node. */
    public boolean hasReturned(Identity node) {
        return shares.stream()
                .anyMatch(share -> share.id().equals(node.id()) && share.member.incarnation() != node.incarnation());
    }

    PlacementProtos.Placement toProto() {
        var proto = PlacementProtos.Placement.newBuilder();
        shares.forEach(share -> proto.addShares(PlacementProtos.Placement.Share.newBuilder()
                .setMember(share.member.toProto())
                .setLimitBytes(share.limitBytes)));
        List<NodeId> ids = shares.stream().map(Share::id).toList();
        for (int first = 0; first < SlotTable.SLOTS; first = places.end(first)) {
            var run = PlacementProtos.Placement.Run.newBuilder().setFirstSlot(first);
            owners(first).forEach(id -> run.addShareIndexes(ids.indexOf(id)));
            proto.addRuns(run);
        }
        return proto.build();
    }

    static Placement fromProto(PlacementProtos.Placement proto) {
        List<Share> shares = proto.getSharesList().stream()
                .map(each -> new Share(Member.fromProto(each.getMember()), each.getLimitBytes()))
                .toList();
        SlotMap.Builder<List<NodeId>> places = new SlotMap.Builder<>(List.of());
        for (PlacementProtos.Placement.Run run : proto.getRunsList()) {
            List<NodeId> ids = run.getShareIndexesList().stream()
                    .map(index -> shares.get(index).id())
                    .distinct()
                    .toList();
            places.from(run.getFirstSlot(), ids);
        }
        return new Placement(shares, places.build());
    }
}
