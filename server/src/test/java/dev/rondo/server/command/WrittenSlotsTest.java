package dev.rondo.server.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.keyspace.KeySlot;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

class WrittenSlotsTest {
    @Test
    void hasEverySlotWheneverItIsAsked() {
        WrittenSlots written = new WrittenSlots();
        BitSet expected = new BitSet();
        int slot = KeySlot.SLOTS;
        for (int between = 0; between < 150; between++) {
            for (int i = 0; i < between; i++) {
                written.add(--slot);
                expected.set(slot);
            }
            assertEquals(expected, written.all());
        }
    }
}
