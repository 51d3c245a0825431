package dev.rondo.membership.placement.table;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.proto.PlacementProtos;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Converts a {@link SlotTable} to and from its protobuf message. Stateless; any thread. */
final class SlotTableCodec {

    private SlotTableCodec() {}

    static PlacementProtos.SlotTable toProto(SlotTable table) {
        var proto = PlacementProtos.SlotTable.newBuilder()
                .setClusterId(table.clusterId())
                .setEpoch(table.epoch())
                .addAllSettings(table.settings().toProto())
                .setBorn(SlotSetCodec.toProto(table.born()));
        if (!table.states().equals(MemberStates.NONE)) {
            proto.setStates(table.states().toProto());
        }
        if (!table.placement().equals(Placement.NONE)) {
            proto.setPlacement(table.placement().toProto());
        }
        table.members().forEach(member -> proto.addMembers(member.toProto()));
        table.lost().forEach((last, slots) -> proto.addLost(toProto(last, slots)));

        Map<List<Member>, Integer> listIndexes = new HashMap<>();
        Function<List<Member>, Integer> addList = members -> {
            var list = PlacementProtos.SlotTable.OwnerList.newBuilder();
            members.forEach(member -> list.addMemberIndexes(table.members().indexOf(member)));
            return proto.addOwnerLists(list).getOwnerListsCount() - 1;
        };
        for (int first = 0; first < SlotTable.SLOTS; first = table.runEnd(first)) {
            int owners = listIndexes.computeIfAbsent(table.owners(first), addList);
            int target = listIndexes.computeIfAbsent(table.target(first), addList);
            proto.addRunLengths(table.runEnd(first) - first)
                    .addRunOwners(owners)
                    .addRunTargets(target == owners ? 0 : target + 1);
        }
        return proto.build();
    }

    private static PlacementProtos.SlotTable.LostSlots toProto(LastOwners last, BitSet slots) {
        var proto = PlacementProtos.SlotTable.LostSlots.newBuilder().setSlots(SlotSetCodec.toProto(slots));
        last.ids().forEach(id -> proto.addLastOwners(id.toProto()));
        last.primaries().forEach(primary -> proto.addLastPrimaries(primary.toProto()));
        return proto.build();
    }

    static SlotTable fromProto(PlacementProtos.SlotTable proto) {
        List<Member> members =
                proto.getMembersList().stream().map(Member::fromProto).toList();
        SlotTable.Builder builder = SlotTable.builder(proto.getEpoch(), members)
                .states(MemberStates.fromProto(proto.getStates()))
                .placement(Placement.fromProto(proto.getPlacement()));
        addRuns(proto, members, builder);
        builder.born(SlotSetCodec.fromProto(proto.getBorn()));
        for (PlacementProtos.SlotTable.LostSlots lost : proto.getLostList()) {
            LastOwners last = new LastOwners(
                    lost.getLastOwnersList().stream().map(NodeId::fromProto).toList(),
                    lost.getLastPrimariesList().stream()
                            .map(Identity::fromProto)
                            .toList());
            SlotSetCodec.fromProto(lost.getSlots()).stream().forEach(slot -> builder.lost(slot, last));
        }
        return builder.build()
                .numbered(proto.getClusterId(), proto.getEpoch())
                .with(ClusterSettings.fromProto(proto.getSettingsList()));
    }

    private static void addRuns(PlacementProtos.SlotTable proto, List<Member> members, SlotTable.Builder builder) {
        List<List<NodeId>> lists = new ArrayList<>();
        for (PlacementProtos.SlotTable.OwnerList list : proto.getOwnerListsList()) {
            List<NodeId> ids = new ArrayList<>();
            for (int i = 0; i < list.getMemberIndexesCount(); i++) {
                ids.add(members.get(list.getMemberIndexes(i)).id());
            }
            lists.add(ids);
        }
        int first = 0;
        for (int run = 0; first < SlotTable.SLOTS; run++) {
            int length = run < proto.getRunLengthsCount() ? proto.getRunLengths(run) : 0;
            if (length <= 0 || length > SlotTable.SLOTS - first) {
                throw new IllegalArgumentException("a run of " + length + " slots from slot " + first);
            }
            List<NodeId> owners = lists.get(proto.getRunOwners(run));
            int target = proto.getRunTargets(run);
            builder.owners(first, first + length, owners, target == 0 ? owners : lists.get(target - 1));
            first += length;
        }
    }
}
