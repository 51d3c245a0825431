package dev.rondo.compat.checks.cluster;

import dev.rondo.compat.testkit.ReplicaCheck;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.SlotOwners;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.keyspace.KeySlot;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Asks the nodes of a sharded cluster for their slot tables and their copies. */
record ShardCheck(ClusterView cluster, boolean isRaft) implements FormCheck {
    /**
     * All members must agree on one slot table, the table must spread the slots evenly, and every copy must be
     * complete. With Raft or a maxmemory, it is enough that every node serves some slots.
     */
    @Override
    public @Nullable String flaw() {
        List<Integer> members = cluster.members();
        List<List<Integer>> agreed = List.of();
        long primary = 0;
        long inSync = 0;
        int replicas = 0;
        boolean balancesBytes = false;
        for (int place : members) {
            try (RespConnection connection = connect(place)) {
                Map<String, String> facts = facts(connection.command("CLUSTER", "INFO"));
                facts.putAll(facts(connection.command("INFO", "cluster")));
                if (!facts.getOrDefault("cluster_state", "").equals("ok")) {
                    return "node " + place + ": cluster_state is " + facts.get("cluster_state");
                }
                long moving = number(facts, "cluster_slots_moving") + number(facts, "cluster_slots_incomplete");
                if (moving > 0 || number(facts, "cluster_known_nodes") != members.size()) {
                    return "node " + place + ": " + facts;
                }
                primary += number(facts, "cluster_slots_primary");
                inSync += number(facts, "cluster_slots_replica");
                replicas = replicas(connection, members.size());
                balancesBytes |= !ClusterView.directive(connection, "maxmemory").equals("0");
                List<List<Integer>> owners = owners(connection);
                if (!agreed.isEmpty() && !agreed.equals(owners)) {
                    return "node " + place + " has another table than the nodes before it";
                }
                agreed = owners;
            } catch (UncheckedIOException | IllegalStateException e) {
                return "node " + place + ": " + e.getMessage();
            }
        }
        if (primary != KeySlot.SLOTS || inSync != (long) KeySlot.SLOTS * replicas) {
            return primary + " slots have a primary and " + inSync + " a complete replica";
        }
        return spreadFlaw(agreed, members.size(), isRaft || balancesBytes);
    }

    /** The replicas that each slot should have. A Raft group has three or five voters. */
    private int replicas(RespConnection connection, int nodes) {
        int replicas = Integer.parseInt(ClusterView.directive(connection, "replicas"));
        return Math.min(isRaft ? RondoCluster.raftVoters(replicas) - 1 : replicas, nodes - 1);
    }

    private @Nullable String spreadFlaw(List<List<Integer>> owners, int nodes, boolean mayBeUneven) {
        Map<Integer, Integer> slotsOf = new HashMap<>();
        owners.forEach(list -> slotsOf.merge(list.get(0), 1, Integer::sum));
        int share = KeySlot.SLOTS / nodes;
        boolean even = slotsOf.size() == nodes
                && (mayBeUneven || slotsOf.values().stream().allMatch(slots -> slots == share || slots == share + 1));
        return even ? null : "the slots are not spread evenly: " + slotsOf;
    }

    @Override
    public List<List<Integer>> owners() {
        try (RespConnection connection = connect(cluster.firstMember())) {
            return owners(connection);
        }
    }

    private List<List<Integer>> owners(RespConnection connection) {
        List<List<Integer>> owners = SlotOwners.ask(connection, cluster::placeOf);
        int lost = owners.indexOf(List.of());
        if (lost >= 0) {
            throw new IllegalStateException("slot " + lost + " is not served");
        }
        return owners;
    }

    @Override
    public Holdings holdingsOf(int place, int timeoutMs) {
        Holdings holdings = new Holdings(new BitSet(), new BitSet());
        for (SlotOwners.Range<Integer> range : cluster.slotTableOf(place, timeoutMs)) {
            if (range.owners().indexOf(place) == 0 || range.futureOwners().indexOf(place) == 0) {
                holdings.served().set(range.first(), range.last() + 1);
            }
            if (range.owners().contains(place) || range.futureOwners().contains(place)) {
                holdings.held().set(range.first(), range.last() + 1);
            }
        }
        return holdings;
    }

    /** With Raft, all copies become equal when no client writes. So copies that can't be compared are reported too. */
    @Override
    public @Nullable String differenceOfCopies(Duration patience) {
        List<Integer> members = cluster.members();
        List<ReplicaCheck.Node> nodes = members.stream()
                .map(place -> new ReplicaCheck.Node("node " + place, ms -> cluster.connect(place, Port.MAIN, ms)))
                .toList();
        try (ReplicaCheck check = new ReplicaCheck(cluster.runtime(), nodes);
                RespConnection connection = connect(cluster.firstMember())) {
            return check.difference(isRaft ? KeySlot.SLOTS * replicas(connection, members.size()) : 0, patience);
        } catch (UncheckedIOException | IllegalStateException e) {
            return "the copies can't be compared: " + e.getMessage();
        }
    }

    private RespConnection connect(int place) {
        return cluster.connect(place, Port.MAIN, ClusterView.TIMEOUT_MS);
    }

    private static Map<String, String> facts(Reply info) {
        Map<String, String> facts = new HashMap<>();
        for (String line : info.asText().split("\r\n")) {
            int colon = line.indexOf(':');
            if (line.startsWith("cluster_") && colon > 0) {
                facts.put(line.substring(0, colon), line.substring(colon + 1));
            }
        }
        return facts;
    }

    private static long number(Map<String, String> facts, String name) {
        return Long.parseLong(facts.getOrDefault(name, "0"));
    }
}
