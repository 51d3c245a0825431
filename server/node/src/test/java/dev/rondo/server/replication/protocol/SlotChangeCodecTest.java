package dev.rondo.server.replication.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.PrimaryAndReplica;
import dev.rondo.server.command.RandomCommand;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** The changes of a slot as bytes: whoever applies all of them in order has the same keys. */
class SlotChangeCodecTest {
    private final List<byte[]> log = new ArrayList<>();
    private final PrimaryAndReplica nodes = new PrimaryAndReplica(this::way);
    private final Slot slot = nodes.primary.get(0).slotOf(Ascii.bytes("{t}"));
    private final Slot copy = nodes.replica.get(0).slotOf(Ascii.bytes("{t}"));
    private SlotChangeCodec changes; // set by way()

    /** Commands go through the log, and reach the replica by {@link #applyAll}. */
    private CommitPath way(EffectApplier applier) {
        SlotChangeCodec made = new SlotChangeCodec(applier, BuiltIns.TYPES);
        changes = made;
        return (effects, nowMs) -> {
            effects.slot().position().nextSequence();
            log.add(made.of(effects, nowMs));
        };
    }

    private void applyAll() {
        log.forEach(change -> changes.apply(copy, change));
    }

    private void assertSameSlots() {
        nodes.assertSameKeys();
        assertEquals(slot.position().sequence(), copy.position().sequence());
        assertEquals(slot.position().lastVersion(), copy.position().lastVersion());
    }

    @Property(tries = 50)
    void everyCommandHasTheSameResultOnAllNodes(@ForAll long seed) {
        log.clear();
        nodes.runAll("FLUSHALL");
        Random random = new Random(seed);
        for (int i = 0; i < 100; i++) {
            nodes.run(RandomCommand.draw(random, nodes.nowMs));
            nodes.nowMs += random.nextInt(3);
        }
        applyAll();
        assertSameSlots();
    }

    @Test
    void aChangeNamesItsSlot() {
        nodes.runAll("SET {t}a 1");
        assertEquals(slot.index(), SlotChangeCodec.slotOf(log.get(0)));
        assertEquals(slot.index(), SlotChangeCodec.slotOf(changes.ofAll(slot)));
    }

    @Test
    void repeatedChangesCountOnce() {
        nodes.runAll("INCR {t}a; RPUSH {t}list x; INCR {t}a");
        applyAll();
        applyAll();
        changes.apply(copy, log.get(1));
        assertSameSlots();
    }

    @Test
    void aMissingChangeIsNoticed() {
        nodes.runAll("INCR {t}a; INCR {t}a; INCR {t}a");
        changes.apply(copy, log.get(0));
        String error = assertThrows(IllegalStateException.class, () -> changes.apply(copy, log.get(2)))
                .getMessage();
        assertEquals("slot " + slot.index() + ": change 3 comes after 1", error);
        assertEquals(1, copy.position().sequence());
        changes.apply(copy, log.get(1));
        changes.apply(copy, log.get(2));
        assertSameSlots();
    }

    @Test
    void aChangeThatFailsIsNoticed() {
        nodes.runAll("RPUSH {t}a x; RPUSH {t}a y");
        changes.apply(copy, log.get(0));
        copy.setValue(copy.find(Ascii.bytes("{t}a")), 7L);
        String error = assertThrows(IllegalStateException.class, () -> changes.apply(copy, log.get(1)))
                .getMessage();
        assertEquals("slot " + slot.index() + ": RPUSH of its leader fails here", error);
        assertEquals(1, copy.position().sequence());
    }

    @Test
    void aDamagedChangeIsNoticed() {
        nodes.runAll("SET {t}a value");
        byte[] change = log.get(0);
        for (int length = 0; length < change.length; length++) {
            byte[] torn = Arrays.copyOf(change, length);
            assertThrows(IllegalArgumentException.class, () -> changes.apply(copy, torn));
        }
        assertEquals(0, copy.size());
    }

    @Test
    void allKeysOfASlotCanBeOneChange() {
        nodes.runAll("SET {t}gone 1; SET {t}a 1 EX 10");
        applyAll();
        nodes.runAll("DEL {t}gone; HSET {t}h f v; ZADD {t}z 1.5 m; SADD {t}s 1 x; XADD {t}x 1-1 f v; INCR {t}a");
        slot.position().nextSequence();
        copy.position().sequence(slot.position().sequence() - 1, 0); // it has missed the commands
        assertFalse(copy.wasComplete());
        changes.apply(copy, changes.ofAll(slot));
        assertTrue(copy.wasComplete());
        assertSameSlots();
        log.clear();
        nodes.runAll("INCR {t}a; HDEL {t}h f");
        applyAll();
        assertSameSlots();
    }
}
