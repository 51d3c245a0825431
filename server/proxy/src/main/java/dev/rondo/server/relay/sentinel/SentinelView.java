package dev.rondo.server.relay.sentinel;

import dev.rondo.membership.HostPort;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.relay.RoleCommands;
import dev.rondo.server.replicated.GroupMember;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The group at one moment, in the terms of Sentinel. Immutable.
 *
 * @param name the name of the primary for clients
 * @param primary the last known primary; null if there never was one
 * @param isPrimaryUp whether it still is the primary
 * @param epoch its Raft term
 */
record SentinelView(
        String name,
        NodeId self,
        @Nullable Member primary,
        boolean isPrimaryUp,
        long epoch,
        int quorum,
        List<GroupMember> members) {

    /** About the times that the group needs. Clients only show them. */
    private static final int DOWN_AFTER_MS = 1000;

    private static final int FAILOVER_TIMEOUT_MS = 5000;

    /** A message for subscribers. */
    record Event(String channel, String message) {}

    /** A replica without {@code replica-port} is left out. Its main port says "master", which clients refuse. */
    List<GroupMember> replicas() {
        return current()
                .filter(each -> each.member().replicaPort() > 0)
                .filter(each -> primary == null || !each.member().id().equals(primary.id()))
                .toList();
    }

    List<GroupMember> otherSentinels() {
        return current()
                .filter(each -> each.sentinelPort() > 0 && !each.member().id().equals(self))
                .toList();
    }

    /** Clients know a node by its address. So a lost node is left out once a new one runs there. */
    private Stream<GroupMember> current() {
        List<String> running = members.stream()
                .filter(GroupMember::isUp)
                .map(each -> each.member().address())
                .toList();
        return members.stream()
                .filter(each -> each.isUp() || !running.contains(each.member().address()));
    }

    long usableVoters() {
        return members.stream().filter(each -> each.isVoter() && each.isUp()).count();
    }

    /** Whether this node can't learn of a new primary. */
    boolean isCutOff() {
        return !isPrimaryUp && usableVoters() < quorum;
    }

    // ---- replies ----

    /** The entries of SENTINEL MASTERS: none or one. */
    List<Map<String, Object>> describePrimaries() {
        if (primary == null) {
            return List.of();
        }
        Map<String, Object> fields = describe(name, primary, primary.mainPort(), "master", isPrimaryUp);
        addRole(fields, "master");
        fields.put("config-epoch", epoch);
        fields.put("num-slaves", replicas().size());
        fields.put("num-other-sentinels", otherSentinels().size());
        fields.put("quorum", quorum);
        fields.put("failover-timeout", FAILOVER_TIMEOUT_MS);
        fields.put("parallel-syncs", 1);
        return List.of(fields);
    }

    Map<String, Object> describeReplica(GroupMember replica) {
        Member member = replica.member();
        int port = member.replicaPort();
        Map<String, Object> fields =
                describe(new HostPort(member.host(), port).withBrackets(), member, port, "slave", isReadable(replica));
        addRole(fields, "slave");
        fields.put("master-link-down-time", 0);
        fields.put("master-link-status", isPrimaryUp && isReadable(replica) ? "ok" : "err");
        fields.put("master-host", primary == null ? "?" : primary.host());
        fields.put("master-port", primary == null ? 0 : primary.mainPort());
        fields.put("slave-priority", RoleCommands.priority(replica));
        fields.put("slave-repl-offset", replica.offset());
        fields.put("replica-announced", 1);
        return fields;
    }

    /** Clients look only at the flags. So a replica that still catches up counts as down. */
    private boolean isReadable(GroupMember replica) {
        return replica.isUp() && (replica.isInSync() || !isPrimaryUp);
    }

    static Map<String, Object> describeSentinel(GroupMember sentinel) {
        Member member = sentinel.member();
        Map<String, Object> fields =
                describe(member.id().hex(), member, sentinel.sentinelPort(), "sentinel", sentinel.isUp());
        fields.put("last-hello-message", 0);
        fields.put("voted-leader", "?");
        fields.put("voted-leader-epoch", 0);
        return fields;
    }

    /** Nobody sends pings here, but typed clients expect the fields about them. */
    private static Map<String, Object> describe(String name, Member member, int port, String role, boolean isUp) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", name);
        fields.put("ip", member.host());
        fields.put("port", port);
        fields.put("runid", member.id().hex());
        fields.put("flags", isUp ? role : "s_down," + role + ",disconnected");
        fields.put("link-pending-commands", 0);
        fields.put("link-refcount", 1);
        fields.put("last-ping-sent", 0);
        fields.put("last-ok-ping-reply", 0);
        fields.put("last-ping-reply", 0);
        fields.put("down-after-milliseconds", DOWN_AFTER_MS);
        return fields;
    }

    private static void addRole(Map<String, Object> fields, String role) {
        fields.put("info-refresh", 0);
        fields.put("role-reported", role);
        fields.put("role-reported-time", 0);
    }

    /** Writes the section Sentinel of INFO. */
    void addTo(InfoText text) {
        text.field("sentinel_masters", primary == null ? 0 : 1)
                .field("sentinel_tilt", 0)
                .field("sentinel_tilt_since_seconds", -1)
                .field("sentinel_running_scripts", 0)
                .field("sentinel_scripts_queue_length", 0)
                .field("sentinel_simulate_failure_flags", 0);
        if (primary != null) {
            text.field(
                    "master0",
                    "name=" + name + ",status=" + (isPrimaryUp ? "ok" : "sdown") + ",address=" + primary.address()
                            + ",slaves=" + replicas().size() + ",sentinels="
                            + (otherSentinels().size() + 1));
        }
    }

    // ---- events ----

    /** The messages that lead a subscriber from an earlier view to this one. */
    List<Event> eventsSince(SentinelView before) {
        List<Event> events = new ArrayList<>();
        if (primary == null) {
            return events;
        }
        String address = hostAndPort(primary);
        if (epoch != before.epoch) {
            events.add(new Event("+new-epoch", Long.toString(epoch)));
        }
        if (before.primary == null || !hostAndPort(before.primary).equals(address)) {
            String old = before.primary == null ? address : hostAndPort(before.primary);
            events.add(new Event("+switch-master", name + " " + old + " " + address));
        } else if (isPrimaryUp != before.isPrimaryUp) {
            events.add(new Event(isPrimaryUp ? "-sdown" : "+sdown", "master " + name + " " + address));
        }
        addChanges(events, before.instances(), instances(), " @ " + name + " " + address);
        for (GroupMember each : before.replicas()) {
            if (members.stream()
                    .noneMatch(member ->
                            member.member().address().equals(each.member().address()))) {
                events.add(new Event("+reset-master", "master " + name + " " + address)); // it has left
            }
        }
        return events;
    }

    private static String hostAndPort(Member member) {
        return member.host() + " " + member.mainPort();
    }

    /** A replica or another sentinel, as events name it. */
    private record Instance(String type, String name, String host, int port) {
        String text() {
            return type + " " + name + " " + host + " " + port;
        }
    }

    /** For each instance, whether it is up. */
    private Map<Instance, Boolean> instances() {
        Map<Instance, Boolean> instances = new LinkedHashMap<>();
        for (GroupMember each : replicas()) {
            String host = each.member().host();
            int port = each.member().replicaPort();
            instances.merge(
                    new Instance("slave", new HostPort(host, port).withBrackets(), host, port),
                    isReadable(each),
                    Boolean::logicalOr);
        }
        for (GroupMember each : otherSentinels()) {
            Member member = each.member();
            instances.put(new Instance("sentinel", member.id().hex(), member.host(), each.sentinelPort()), each.isUp());
        }
        return instances;
    }

    private static void addChanges(
            List<Event> events, Map<Instance, Boolean> before, Map<Instance, Boolean> now, String suffix) {
        now.forEach((instance, isUp) -> {
            if (!before.containsKey(instance)) {
                events.add(new Event("+" + instance.type, instance.text() + suffix));
            }
            if (!isUp.equals(before.getOrDefault(instance, true))) {
                events.add(new Event(isUp ? "-sdown" : "+sdown", instance.text() + suffix));
            }
        });
    }
}
