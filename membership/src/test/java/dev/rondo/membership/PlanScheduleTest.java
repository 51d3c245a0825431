package dev.rondo.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The first of three members hands slots over to the second. */
class PlanScheduleTest {
    private static final int MOVES = 1024;
    private static final long USUAL_NS = 300_000_000;
    private static final long LONG_AFTER_NEWS_NS = 60_000_000_000L;

    private final List<Member> members = Samples.members(3);
    private final PlanSchedule schedule = new PlanSchedule();

    private static BitSet slots(int from, int to) {
        BitSet slots = new BitSet();
        slots.set(from, to);
        return slots;
    }

    /** The old primary has copies of the first {@code kept} of the slots that it has handed over. */
    private long periodNs(int handedOver, int kept) {
        NodeId from = members.get(0).id();
        NodeId to = members.get(1).id();
        SlotTable.Builder table = SlotTable.builder(1, members);
        table.owners(0, MOVES, List.of(from, to), List.of(to, from));
        Holdings ofOld = Holdings.of(slots(handedOver, MOVES), slots(0, kept), slot -> 0);
        Holdings ofNew = Holdings.of(slots(0, handedOver), slots(handedOver, MOVES), slot -> 0);
        return schedule.periodNs(table.build(), each -> each.id().equals(from) ? ofOld : ofNew, 3, LONG_AFTER_NEWS_NS);
    }

    @Test
    void plansAreRareWhileManyMovesGoOn() {
        assertEquals(PlanSchedule.LONG_NS, periodNs(100, 100));
    }

    @Test
    void anOldPrimaryThatHasLostACopyDoesNotWaitLongForTheNextTable() {
        assertEquals(USUAL_NS, periodNs(100, 99));
    }
}
