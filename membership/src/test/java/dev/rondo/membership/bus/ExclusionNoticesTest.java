package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.rondo.membership.Identity;
import dev.rondo.membership.placement.Samples;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ExclusionNoticesTest {
    @Test
    void theTableIsEncodedOnceForAllNodesThatItLacks() throws IOException {
        List<Identity> nodes = Samples.members(4).stream().map(Identity::of).toList();
        SlotTable table = SlotTable.builder(1, Samples.members(2)).build();
        Map<Identity, ControlMessage> notices = new HashMap<>();
        ExclusionNotices excluded = new ExclusionNotices(nodes.get(0), (to, body) -> notices.put(to, body));
        excluded.viewChanges(nodes, nodes.subList(0, 1), 0, 0);

        excluded.work(true, table, 0);

        assertEquals(SlotTable.NONE, tableIn(Objects.requireNonNull(notices.get(nodes.get(1)))));
        assertEquals(table, tableIn(Objects.requireNonNull(notices.get(nodes.get(2)))));
        assertSame(notices.get(nodes.get(2)), notices.get(nodes.get(3)));
    }

    private static SlotTable tableIn(ControlMessage notice) throws IOException {
        return ControlCodec.readMembershipStatus(notice.getMembershipStatus()).table();
    }
}
