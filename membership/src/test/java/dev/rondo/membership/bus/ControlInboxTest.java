package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which tables a node takes, if messages have waited in sockets. */
class ControlInboxTest {
    private static final Identity SELF = BusFixture.ghost(1);
    private static final Identity OTHER = BusFixture.ghost(2);
    private static final SlotTable TABLE = SlotTable.builder(7, List.of()).build();
    private static final ControlMessage ANSWER =
            ControlCodec.membershipStatus(new ControlCodec.MembershipStatus(true, 0, false, TABLE.epoch(), TABLE));

    private final MembershipCheck check =
            new MembershipCheck(SELF, (to, message) -> {}, new DeafListener(), table -> {}, Long.MAX_VALUE);
    private final ControlInbox inbox = new ControlInbox(check, () -> {});

    private void view(long id, Identity... members) {
        inbox.view(new Bus.ViewOfBus(id, List.of(members), Set.of(), 0, Map.of()));
    }

    private void assertTaken(ControlMessage message) throws IOException {
        inbox.received(OTHER, message);
        assertEquals(TABLE.epoch(), inbox.takeTable().epoch());
    }

    private void assertDropped(ControlMessage message) throws IOException {
        inbox.received(OTHER, message);
        assertNull(inbox.takeTable());
    }

    @Test
    void aTableOfTheOtherSideIsDroppedBeforeAndAfterTheViewsMerge() throws IOException {
        view(5, SELF);
        assertDropped(ControlCodec.table(5, TABLE));

        view(7, OTHER, SELF);
        assertDropped(ControlCodec.table(5, TABLE));
        assertTaken(ControlCodec.table(7, TABLE));
    }

    @Test
    void theTableOfAMemberMayOvertakeItsView() throws IOException {
        view(5, OTHER, SELF);

        assertTaken(ControlCodec.table(6, TABLE));
    }

    @Test
    void theAnswerOfAnOutsiderBringsItsTableOnlyDuringACheck() throws IOException {
        view(5, SELF);
        assertDropped(ANSWER);

        check.request();
        check.work(List.of(OTHER, SELF), 1, SlotTable.NONE, 0);

        assertTaken(ANSWER);
    }

    private static final class DeafListener implements ClusterListener {
        @Override
        public SlotInventory slotInventory() {
            return SlotInventory.NONE;
        }

        @Override
        public void tableChanged(SlotTable previous, SlotTable next) {}

        @Override
        public void viewChanged(List<Member> reachable) {}

        @Override
        public void suspected(Set<Identity> members) {}

        @Override
        public void refused(String sentence) {}

        @Override
        public void mayBeExcluded() {}

        @Override
        public void membershipConfirmed(long trueAtNs) {}
    }
}
