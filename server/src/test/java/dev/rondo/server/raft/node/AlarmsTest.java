package dev.rondo.server.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AlarmsTest {
    private final Alarms alarms = new Alarms(4);

    private List<Integer> dueAt(long nowNs) {
        List<Integer> due = new ArrayList<>();
        alarms.ring(nowNs, due::add);
        return due;
    }

    @Test
    void theThreadSleepsUntilTheFirstAlarmOrTick() {
        assertEquals(50, alarms.firstNs(50));
        alarms.set(0, 30);
        alarms.set(3, 20);
        assertEquals(20, alarms.firstNs(50));
        assertEquals(10, alarms.firstNs(10));
        alarms.cancel(3);
        assertEquals(30, alarms.firstNs(50));
    }

    @Test
    void anAlarmRingsOnce() {
        alarms.set(1, 20);
        alarms.set(2, 30);
        assertEquals(List.of(), dueAt(19));
        assertEquals(List.of(1), dueAt(20));
        assertEquals(List.of(2), dueAt(40));
        assertEquals(List.of(), dueAt(40));
    }
}
