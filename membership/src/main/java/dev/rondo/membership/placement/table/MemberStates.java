package dev.rondo.membership.placement.table;

import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.proto.PlacementProtos;
import dev.rondo.runtime.Copies;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The nodes with a {@link MemberState} that the list of live members does not show. Immutable; any thread. */
public record MemberStates(Set<NodeId> stopping, Set<NodeId> unfit, List<AwayMember> away) {
    /** Each node is up, leaving or gone. */
    public static final MemberStates NONE = new MemberStates(Set.of(), Set.of(), List.of());

    /** Copies the collections, and sorts the list by id. */
    public MemberStates {
        stopping = Copies.setOf(stopping);
        unfit = Copies.setOf(unfit);
        away = away.stream()
                .sorted(Comparator.comparing(each -> each.member().id()))
                .toList();
    }

    /** The state of a live member. */
    public MemberState of(Member member) {
        if (member.weight() > 0) {
            return MemberState.UP;
        }
        if (stopping.contains(member.id())) {
            return MemberState.STOPPING;
        }
        return unfit.contains(member.id()) ? MemberState.UNFIT : MemberState.LEAVING;
    }

    /** Whether the node is stopping or away. */
    public boolean isExpectedBack(NodeId id) {
        return stopping.contains(id)
                || away.stream().anyMatch(each -> each.member().id().equals(id));
    }

    /** Whether any node is stopping or away. */
    public boolean isAnyoneExpectedBack() {
        return !stopping.isEmpty() || !away.isEmpty();
    }

    PlacementProtos.MemberStates toProto() {
        var proto = PlacementProtos.MemberStates.newBuilder();
        stopping.stream().sorted().forEach(id -> proto.addStopping(id.toProto()));
        unfit.stream().sorted().forEach(id -> proto.addUnfit(id.toProto()));
        away.forEach(each -> proto.addAway(PlacementProtos.MemberStates.Away.newBuilder()
                .setMember(each.member().toProto())
                .setSinceMs(each.sinceMs())));
        return proto.build();
    }

    static MemberStates fromProto(PlacementProtos.MemberStates proto) {
        return new MemberStates(
                proto.getStoppingList().stream().map(NodeId::fromProto).collect(Collectors.toSet()),
                proto.getUnfitList().stream().map(NodeId::fromProto).collect(Collectors.toSet()),
                proto.getAwayList().stream()
                        .map(each -> new AwayMember(Member.fromProto(each.getMember()), each.getSinceMs()))
                        .toList());
    }
}
