package dev.rondo.server.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.TombstoneBudget;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * What a node changes without a client's write makes no key newer, and no deletion. Otherwise a node that was cut off
 * would win over writes that the others acknowledged meanwhile.
 */
class MaintenanceTest {
    private static final byte[] KEY = Ascii.bytes("{t}k");

    private final PrimaryAndReplica nodes = new PrimaryAndReplica();

    @BeforeEach
    void rememberDeletions() {
        nodes.primary.get(0).keepTombstones(new TombstoneBudget());
        nodes.replica.get(0).keepTombstones(new TombstoneBudget());
    }

    private static Slot slot(Databases databases) {
        return databases.get(0).slotOf(KEY);
    }

    private long version() {
        Entry entry = slot(nodes.primary).find(KEY);
        assertNotNull(entry);
        return entry.version();
    }

    private void assertDeletedAt(long version) {
        for (Databases each : List.of(nodes.primary, nodes.replica)) {
            assertNull(slot(each).find(KEY));
            assertEquals(version, slot(each).deletions().deletedAt(KEY));
        }
    }

    @Test
    void anExpiredKeyIsDeletedAsOfItsLastWrite() {
        nodes.runAll("SET {t}k v PX 5; SET {t}other v");
        long written = version();
        nodes.nowMs += 6;
        nodes.run("GET", "{t}k");
        assertDeletedAt(written);
    }

    @Test
    void aHashThatLosesAnExpiredFieldStaysAsOldAsItIs() {
        nodes.runAll("HSET {t}k f 1 g 2; HPEXPIRE {t}k 5 FIELDS 1 f");
        long written = version();
        nodes.nowMs += 6;
        assertEquals(":1\r\n", nodes.run("HLEN", "{t}k"));
        assertEquals(written, version());
        nodes.assertSameKeys();
    }

    @Test
    void aHashWhoseFieldsHaveAllExpiredIsDeletedAsOfItsLastWrite() {
        nodes.runAll("HSET {t}k f 1; HPEXPIRE {t}k 5 FIELDS 1 f");
        long written = version();
        nodes.nowMs += 6;
        assertEquals(":0\r\n", nodes.run("EXISTS", "{t}k"));
        assertDeletedAt(written);
    }

    @Test
    void countingStaysARead() {
        nodes.runAll("PFADD {t}k a b");
        long written = version();
        nodes.nowMs += 6;
        nodes.effects.clear();
        nodes.run("PFCOUNT", "{t}k");
        assertEquals(List.of("PFCOUNT {t}k"), nodes.effects);
        assertEquals(written, version());
        nodes.assertSameKeys();
    }

    @Test
    void anEvictedKeyIsDeletedAsOfItsLastWrite() {
        nodes.runAll("SET {t}k v; SET {t}other v");
        long written = version();
        nodes.nowMs += 6;
        nodes.evict("{t}k");
        assertEquals("DEL {t}k", nodes.effects.get(2));
        assertDeletedAt(written);
    }
}
