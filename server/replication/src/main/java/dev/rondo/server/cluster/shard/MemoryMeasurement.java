package dev.rondo.server.cluster.shard;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.NodeMemory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The memory of this node at one moment, divided by the slot table.
 *
 * @param served the slots that this node is the primary of
 * @param replicated these slots again, by replica
 * @param followed the slots that this node is a replica of, by primary
 * @param otherBytes what it must keep besides: scripts, and the entries of slots that it is about to get back
 */
record MemoryMeasurement(
        SlotTable table,
        long growthBytes,
        long freeBytes,
        SharedSlots served,
        Map<NodeId, SharedSlots> replicated,
        Map<NodeId, SharedSlots> followed,
        long otherBytes,
        long atNs) {

    /** Reads the growth first and the free memory last. So a concurrent write may count twice, but is never missed. */
    static MemoryMeasurement of(NodeId self, Keyspace keyspace, SlotTable table, long nowNs) {
        NodeMemory memory = keyspace.memory();
        long growthBytes = memory.usage().growthBytes();
        SharedSlots served = new SharedSlots();
        Map<NodeId, SharedSlots> replicated = new HashMap<>();
        Map<NodeId, SharedSlots> followed = new HashMap<>();
        long otherBytes = memory.usage().otherBytes();
        for (SlotTable.Range range : table.ranges()) {
            List<Member> owners = range.owners();
            int rank = table.ownerIndex(self, range.first());
            if (rank > 0) {
                followed.computeIfAbsent(owners.get(0).id(), id -> new SharedSlots())
                        .add(keyspace, range);
            } else if (rank == 0) {
                served.add(keyspace, range);
                for (Member replica : owners.subList(1, owners.size())) {
                    replicated
                            .computeIfAbsent(replica.id(), id -> new SharedSlots())
                            .add(keyspace, range);
                }
            } else {
                for (int index = range.first(); index <= range.last(); index++) {
                    long bytes = keyspace.keyCounts().bytes(index);
                    otherBytes += bytes > 0 && table.hasPlace(self, index) ? bytes : 0;
                }
            }
        }
        return new MemoryMeasurement(
                table, growthBytes, memory.policy().grantableBytes(), served, replicated, followed, otherBytes, nowNs);
    }
}
