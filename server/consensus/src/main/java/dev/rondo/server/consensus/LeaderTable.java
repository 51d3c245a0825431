package dev.rondo.server.consensus;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.consensus.peer.PeerTable;
import java.util.List;

/** Shows clients the present leaders of the groups, as the primaries of a slot table. For one thread. */
final class LeaderTable {
    private final RaftParts parts;
    private final RaftForm form;
    private long epoch;
    private List<Member> shownMembers = List.of();
    private List<List<NodeId>> shownGroups = List.of();

    LeaderTable(RaftParts parts, RaftForm form) {
        this.parts = parts;
        this.form = form;
    }

    /** Publishes a new table if anything has changed. Returns whether every group has a leader. */
    boolean publish() {
        List<Member> present = parts.members.present();
        List<List<NodeId>> groups = parts.peers.groups(PeerTable.SILENT_NS);
        SlotTable previous = parts.service.table();
        if (!present.equals(shownMembers) || !groups.equals(shownGroups)) {
            shownMembers = present;
            shownGroups = groups;
            epoch++;
            parts.service.publish(PeerTable.table(epoch, present, groups));
        }
        form.leadersShown(previous, parts.service.table());
        return groups.stream().noneMatch(List::isEmpty);
    }
}
