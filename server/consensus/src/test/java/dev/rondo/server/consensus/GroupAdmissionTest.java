package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.consensus.placement.GroupStatus;
import dev.rondo.server.consensus.placement.HashedPlan;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.types.BuiltIns;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupAdmissionTest {
    private final Keyspace keyspace = new Keyspace(NodeRuntime.system(), 0, BuiltIns.TYPES);
    private final GroupAdmission admission = new GroupAdmission(2, keyspace);

    @Test
    void aNodeAdmitsOnlyTheGroupsThatFitBelowItsWatermark() {
        keyspace.memory().limits().heapBytes(10_000);
        long watermarkBytes = keyspace.memory().policy().watermarkBytes();
        List<GroupStatus> groups = Collections.nCopies(
                SlotGroups.GROUPS, new GroupStatus(List.of(1L), List.of(), List.of(1L), watermarkBytes / 3));

        assertEquals(0b111, admission.admit(HashedPlan.of(List.of(1L, 2L)), groups));
        assertEquals(0, admission.admit(HashedPlan.of(List.of(1L)), groups));
        assertEquals(watermarkBytes, keyspace.memory().syncBudget().roomBytes(true));
    }

    @Test
    void onlyTheHeapKeepsANodeOutOfAReplicatedServer() {
        GroupStatus group = new GroupStatus(List.of(1L), List.of(), List.of(1L), 5000);
        keyspace.memory().limits().defaultLimitBytes(1000);
        keyspace.memory().limits().heapBytes(3200);
        assertEquals(0, admission.admitAllKeys(group));
        assertEquals(
                "The node can't become a replica: the keys take 5000 bytes, and its heap has room for 3300.",
                admission.refusal());

        keyspace.memory().limits().heapBytes(10_000);
        assertEquals(1, admission.admitAllKeys(group));
        assertNull(admission.refusal());
    }
}
