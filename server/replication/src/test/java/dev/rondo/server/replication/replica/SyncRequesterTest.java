package dev.rondo.server.replication.replica;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.NodeId;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.ManualRuntime;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.StreamSettings;
import dev.rondo.server.types.BuiltIns;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When an empty replica repeats its request for a slot. */
class SyncRequesterTest {
    private static final NodeId PRIMARY = new NodeId("1".repeat(40));

    private final AtomicLong nowNs = new AtomicLong();
    private final StreamSettings clock = new StreamSettings(ManualRuntime.withClock(nowNs::get), 4096, 4096, 0);
    private final SlotStates states = new SlotStates(Keyspace.ofSlots(NodeRuntime.system(), BuiltIns.TYPES, 7));
    private final SlotState state = states.of(7);
    private final SyncRequester requests = new SyncRequester(
            new ReplicationSettings(
                    clock, ReplicationSettings.of(NodeRuntime.system()).journal(), 1, 1, 1, 1, 1, 1),
            states,
            null,
            0);

    @BeforeEach
    void ask() {
        state.slot().lock();
        requests.ask(state, PRIMARY);
    }

    @AfterEach
    void unlock() {
        state.slot().unlock();
    }

    private boolean waitsAfter(long ms) {
        nowNs.addAndGet(ms * 1_000_000);
        return requests.isPending(state, PRIMARY);
    }

    private void hearOfAnotherSlotAfter(long ms) {
        nowNs.addAndGet(ms * 1_000_000);
        requests.heard(PRIMARY);
    }

    @Test
    void aSilentPrimaryIsAskedAgainAtOnce() {
        assertFalse(waitsAfter(1));
    }

    @Test
    void aPrimaryThatCopiesOtherSlotsIsAskedAgainWhenItStops() {
        hearOfAnotherSlotAfter(2000);
        assertTrue(waitsAfter(400));
        assertFalse(waitsAfter(200));
    }

    @Test
    void aPrimaryThatNeverStopsIsAskedAgainInTheEnd() {
        hearOfAnotherSlotAfter(9900);
        assertTrue(waitsAfter(1));
        assertFalse(waitsAfter(100));
    }
}
