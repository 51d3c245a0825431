package dev.rondo.server.bootstrap.state;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.status.SlotCoverage;
import dev.rondo.server.state.StateMembers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Lists the members that must have the cluster's state. After a restart of all nodes, the slot table may know only
 * those that are back. So the members from before this node's start count as away until the table names them, or until
 * {@code away-timeout} is over. Confined to one thread.
 */
final class KnownMembers {

    private final NodeRuntime runtime;
    private final ClusterService cluster;
    private final Map<NodeId, String> former = new HashMap<>();
    private final long startNs;

    KnownMembers(ClusterService cluster, Map<String, String> stored) {
        this.runtime = cluster.runtime();
        this.startNs = runtime.nanoTime();
        this.cluster = cluster;
        stored.forEach((id, address) -> former.put(new NodeId(id), address));
    }

    StateMembers now() {
        SlotTable table = cluster.bus().table();
        Map<NodeId, String> away = new HashMap<>();
        table.away().forEach(each -> away.put(each.member().id(), each.member().address()));
        table.members().forEach(each -> away.put(each.id(), each.address()));
        boolean isOver = TimeUnit.NANOSECONDS.toMillis(runtime.nanoTime() - startNs)
                > table.settings().awayTimeoutMs();
        former.entrySet()
                .removeIf(each -> isOver || away.containsKey(each.getKey()) || away.containsValue(each.getValue()));
        away.putAll(former);

        Map<Identity, String> present = new HashMap<>();
        List<Member> reachable = cluster.reachable();
        // A member of the table that has left the view counts as present, until the next table says what it is.
        Map<NodeId, Member> members = new HashMap<>();
        reachable.forEach(each -> members.put(each.id(), each));
        table.members().forEach(each -> members.put(each.id(), each));
        away.keySet().removeAll(members.keySet());
        away.remove(cluster.self().id());
        members.remove(cluster.self().id());
        members.values().forEach(each -> present.put(Identity.of(each), each.address()));
        return new StateMembers(
                present, away, () -> SlotCoverage.of(cluster.table(), reachable).unserved() == 0);
    }
}
