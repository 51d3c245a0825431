package dev.rondo.server.cluster.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MaintenanceNotificationsTest {
    private final Random random = new Random(1);
    private final Member self = member(7001);
    private final Member other = member(7002);
    private final Keyspace keyspace = new Keyspace(NodeRuntime.system(), 0, BuiltIns.TYPES);
    private final List<String> messages = new ArrayList<>();
    private SlotTable table = SlotTable.ofOne(1, self);
    private long nowMs = 1_000_000;
    private boolean isHeard = true;
    private final MaintenanceNotifications notices = new MaintenanceNotifications(
            self,
            keyspace,
            () -> table,
            slot -> keyspace.slot(slot).isServed() ? self : other,
            () -> nowMs,
            () -> isHeard,
            (plain, withTls) -> messages.add(Ascii.string(plain).replace("\r\n", " ")));

    private Member member(int port) {
        return new Member(NodeId.random(random), 1, "127.0.0.1", port, port + 10_000, "", 100);
    }

    @BeforeEach
    void serveAllSlots() {
        keyspace.slots().forEach(slot -> become(slot.index(), Slot.Role.PRIMARY));
        notices.look();
    }

    private void become(int index, Slot.Role role) {
        Slot slot = keyspace.slot(index);
        slot.lock();
        try {
            slot.become(role, true);
        } finally {
            slot.unlock();
        }
    }

    /** A table that tells this node to hand over the slots. */
    private void plan(int... slots) {
        SlotTable.Builder next = SlotTable.builder(table.epoch() + 1, List.of(self, other));
        for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
            next.owners(slot, List.of(self.id()));
        }
        for (int slot : slots) {
            next.owners(slot, List.of(self.id()), List.of(other.id()));
        }
        table = next.build();
        notices.look();
    }

    private String next() {
        return messages.remove(0).replaceFirst(":\\d+", ":N");
    }

    @Test
    void slotsAreAnnouncedBeforeTheyMoveAndReportedTogether() {
        plan(5, 7, 8, 9);
        assertEquals(">3 $10 SMIGRATING :N $5 5,7-9 ", next());
        become(7, Slot.Role.PARKED);
        become(8, Slot.Role.REPLICA);
        notices.look();
        assertEquals(List.of(), messages);
        become(5, Slot.Role.REPLICA);
        become(7, Slot.Role.REPLICA);
        become(9, Slot.Role.ABSENT);
        notices.look();
        assertEquals(">3 $9 SMIGRATED :N *1 *3 $14 127.0.0.1:7001 $14 127.0.0.1:7002 $5 5,7-9 ", next());
        notices.look();
        assertEquals(List.of(), messages);
    }

    @Test
    void aLongMoveIsReportedInParts() {
        plan(1, 2);
        next();
        become(1, Slot.Role.REPLICA);
        notices.look();
        nowMs += MaintenanceNotifications.MAX_DELAY_MS;
        notices.look();
        assertTrue(next().endsWith("$1 1 "));
        become(2, Slot.Role.REPLICA);
        notices.look();
        assertTrue(next().endsWith("$1 2 "));
    }

    @Test
    void movesThatAreTakenBackEndWithAnEmptyReport() {
        plan(1, 2);
        next();
        plan();
        assertEquals(">3 $9 SMIGRATED :N *0 ", next());
        notices.look();
        assertEquals(List.of(), messages);
    }

    @Test
    void theLastReportIsRepeatedWithItsNumberUntilEachAnnouncementHasOne() {
        plan(1);
        plan(1, 2);
        plan(1, 2, 3);
        become(1, Slot.Role.REPLICA);
        notices.look();
        nowMs += MaintenanceNotifications.MAX_DELAY_MS;
        notices.look();
        assertEquals(4, messages.size(), "three announcements and one report");
        messages.clear();
        become(2, Slot.Role.REPLICA);
        plan(1, 2);
        notices.look();
        assertEquals(List.of(messages.get(0), messages.get(0)), messages);
        assertTrue(next().endsWith("$1 2 "));
    }

    @Test
    void everyMessageHasALargerNumberThanTheLast() {
        plan(1);
        plan(1, 2);
        List<Long> numbers = messages.stream()
                .map(message -> Long.valueOf(message.replaceFirst(".*:(\\d+) .*", "$1")))
                .toList();
        assertTrue(numbers.get(0) < numbers.get(1), numbers.toString());
    }

    @Test
    void whoBeginsToListenIsToldWhatMovesFromThenOn() {
        isHeard = false;
        plan(1, 2);
        become(1, Slot.Role.REPLICA);
        notices.look();
        assertEquals(List.of(), messages);
        isHeard = true;
        notices.look();
        assertTrue(next().endsWith("SMIGRATING :N $1 2 "));
        become(2, Slot.Role.REPLICA);
        notices.look();
        assertTrue(next().endsWith("$1 2 "));
        assertEquals(List.of(), messages);
    }
}
