package dev.rondo.server.replication.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotSet;
import dev.rondo.server.replication.protocol.Term;
import dev.rondo.server.replication.state.SlotState.Phase;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SlotStateTest {
    private static final NodeId PEER = new NodeId("1".repeat(40));

    private final Slot slot = Locked.slot(7);
    private final SlotState state = new SlotState(slot, new SlotSet(), new SlotSet(), new String[KeySlot.SLOTS]);

    private void go(Phase next) {
        if (next == Phase.SYNCING || next == Phase.IN_SYNC || next == Phase.HANDING_OVER) {
            state.follow(next, PEER, null);
        } else {
            state.become(next);
        }
    }

    /** The shortest way to each phase, and where a slot can go from there: the picture in the documentation. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ABSENT                             | MISSING PRIMARY
            MISSING                            | SYNCING IN_SYNC ORPHANED PRIMARY ABSENT MERGING
            MISSING SYNCING                    | MISSING IN_SYNC ORPHANED PRIMARY ABSENT MERGING
            MISSING SYNCING IN_SYNC            | MISSING SYNCING ORPHANED PRIMARY ABSENT MERGING
            MISSING SYNCING IN_SYNC ORPHANED   | MISSING SYNCING IN_SYNC PRIMARY ABSENT MERGING
            PRIMARY                            | HANDING_OVER MERGING
            PRIMARY HANDING_OVER               | PRIMARY IN_SYNC MISSING MERGING
            PRIMARY MERGING                    | LOST PRIMARY
            PRIMARY MERGING LOST               | MERGING MISSING ABSENT PRIMARY
            """)
    void fromEachPhaseOnlySomeOthersCanBeReached(String way, String next) {
        Phase present = Phase.ABSENT;
        for (String step : way.split(" ")) {
            present = Phase.valueOf(step);
            if (present != state.phase()) {
                go(present);
            }
        }
        Set<Phase> reachable = EnumSet.of(present);
        for (String each : next.split(" ")) {
            reachable.add(Phase.valueOf(each));
        }
        for (Phase each : Phase.values()) {
            assertEquals(reachable.contains(each), each == present || present.leadsTo(each), present + " to " + each);
        }
        Set<Phase> impossible = EnumSet.complementOf(EnumSet.copyOf(reachable));
        for (Phase each : impossible) {
            assertThrows(IllegalStateException.class, () -> go(each));
            assertEquals(present, state.phase());
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = Phase.class,
            names = {"SYNCING", "IN_SYNC"})
    void aCopyNeedsASource(Phase phase) {
        state.become(Phase.MISSING);
        assertThrows(IllegalStateException.class, () -> state.become(phase));
    }

    @Test
    void aPartOfACopyIsNoState() {
        state.become(Phase.MISSING);
        state.follow(Phase.SYNCING, PEER, null);
        slot.position().sequence(5, 5);
        state.invalidate();
        assertEquals(Phase.MISSING, state.phase());
        assertNull(state.source());
        assertEquals(0, slot.position().sequence());
        assertFalse(slot.wasComplete());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSlotThatIsGivenUpAndServedAgainStaysInheritedUntilAWriteIsAcknowledged(boolean isAcknowledged) {
        Identity author = new Identity(PEER, 1);
        Identity self = new Identity(new NodeId("2".repeat(40)), 1);
        state.become(Phase.MISSING);
        state.follow(Phase.IN_SYNC, PEER, author);
        state.serveNewBranch(new Term(1, self), true, 0);
        slot.position().sequence(1, 1);
        slot.position().acknowledgeOnly(isAcknowledged ? 1 : 0, 0);

        state.become(Phase.MERGING);
        state.serveNewBranch(new Term(2, self), true, 0);

        assertEquals(isAcknowledged ? null : author, state.timeline().inheritedFrom());
    }

    @Test
    void aCompleteCopyThatMissesEffectsIsOutdated() {
        state.become(Phase.MISSING);
        state.follow(Phase.IN_SYNC, PEER, null);
        slot.position().sequence(5, 5);
        state.invalidate();
        assertEquals(Phase.MISSING, state.phase());
        assertEquals(5, slot.position().sequence());
        assertTrue(slot.wasComplete());
        assertTrue(state.hasOldEntries());
        assertTrue(state.sync().isRequestOverdue(0, Long.MAX_VALUE));
    }
}
