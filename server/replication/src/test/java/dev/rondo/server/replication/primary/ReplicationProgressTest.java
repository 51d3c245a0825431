package dev.rondo.server.replication.primary;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.state.SlotStates;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** WAIT in a transaction is answered with slots locked: if it waited for others, two transactions could deadlock. */
class ReplicationProgressTest {
    private final Keyspace keyspace = Locked.keyspace();
    private final InSyncReplicas inSyncReplicas =
            new InSyncReplicas(new SlotStates(keyspace), () -> SlotTable.NONE, peer -> null, () -> {});

    /** What is answered while another thread has the slot locked. */
    private static int whileLocked(Slot slot, Supplier<Integer> question) throws Exception {
        slot.lock();
        try {
            return CompletableFuture.supplyAsync(question).get(10, TimeUnit.SECONDS);
        } finally {
            slot.unlock();
        }
    }

    @Test
    void writesToASlotThatIsInUseAreLookedAtWithoutItsLock() throws Exception {
        for (Slot.Role role : Slot.Role.values()) {
            Slot slot = keyspace.slot(7);
            slot.become(role, true);
            Supplier<Integer> question =
                    () -> new ReplicationProgress(inSyncReplicas, any -> false, () -> 0, List.of(slot)).replicas();
            assertEquals(0, whileLocked(slot, question));
        }
    }

    @Test
    void theReplicasOfAllSlotsAreCountedWithoutTheirLocks() throws Exception {
        Slot slot = keyspace.slot(0);
        slot.become(Slot.Role.PRIMARY, true);
        assertEquals(0, whileLocked(slot, new MinReplicas(keyspace, inSyncReplicas, System::nanoTime)::getAsInt));
    }
}
