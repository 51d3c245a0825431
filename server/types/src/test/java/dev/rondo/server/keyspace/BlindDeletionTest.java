package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.PrimaryAndReplica;
import dev.rondo.server.command.RandomCommand;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An unreachable node may have keys that the other nodes don't know. So a command that leaves a key without a value
 * records a deletion even if the key does not exist, on the primary and on its replicas. Otherwise the unreachable node
 * could bring back an older value.
 */
class BlindDeletionTest {
    private static final byte[] MISSING = Ascii.bytes("{t}missing");

    private final PrimaryAndReplica nodes = new PrimaryAndReplica();
    private final TombstoneBudget tombstoneBudget = new TombstoneBudget();

    BlindDeletionTest() {
        nodes.primary.get(0).keepTombstones(tombstoneBudget);
        nodes.replica.get(0).keepTombstones(new TombstoneBudget());
        fill();
    }

    private void fill() {
        nodes.runAll("SET {t}b 1; SADD {t}s a; ZADD {t}z 1 a; GEOADD {t}g 13.361389 38.115556 P");
        nodes.effects.clear();
    }

    private static long deletedAt(Databases databases, byte[] key) {
        return databases.get(0).slotOf(key).deletions().deletedAt(key);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DEL {t}missing",
                "DEL {t}b {t}missing",
                "DEL {t}missing {t}b",
                "UNLINK {t}b {t}missing {t}s",
                "GETDEL {t}missing",
                "DELEX {t}missing",
                "BITOP OR {t}missing {t}none",
                "SINTERSTORE {t}missing {t}s {t}none",
                "SUNIONSTORE {t}missing {t}none",
                "SDIFFSTORE {t}missing {t}s {t}s",
                "ZINTERSTORE {t}missing 2 {t}z {t}none",
                "ZUNIONSTORE {t}missing 1 {t}none",
                "ZDIFFSTORE {t}missing 2 {t}z {t}z",
                "ZRANGESTORE {t}missing {t}z 8 9",
                "GEOSEARCHSTORE {t}missing {t}g FROMLONLAT 0 0 BYRADIUS 1 m",
                "GEORADIUS {t}g 0 0 1 m STORE {t}missing",
                "GEORADIUSBYMEMBER {t}none P 1 m STOREDIST {t}missing",
                "SORT {t}none STORE {t}missing",
                "FLUSHDB",
                "FLUSHALL",
            })
    void whatIsToBeGoneIsDeletedAlsoWhereItIsNot(String command) {
        nodes.run(command.split(" "));
        assertEquals(command.startsWith("FLUSH"), deletedAt(nodes.primary, MISSING) > 0, "all members are there");

        fill();
        tombstoneBudget.othersMayHaveMore(true);
        nodes.nowMs += 1;
        nodes.run(command.split(" "));
        long deletedAt = deletedAt(nodes.primary, MISSING);
        assertEquals(nodes.nowMs, deletedAt >> 16);
        assertEquals(deletedAt, deletedAt(nodes.replica, MISSING));
        nodes.assertSameKeys();
    }

    @Test
    void aValueRestoredAfterItsTimeTakesThePlaceOfNone() {
        tombstoneBudget.othersMayHaveMore(true);
        String payload = Ascii.string(DumpPayload.of(Ascii.bytes("v")));
        assertEquals("+OK\r\n", nodes.run("RESTORE", "{t}missing", "10", payload, "ABSTTL", "REPLACE"));
        assertEquals(List.of("DEL {t}missing"), nodes.effects);
        assertTrue(deletedAt(nodes.replica, MISSING) > 0);
        nodes.assertSameKeys();
    }

    /** A slot that is empty here may have keys on another node. */
    @Test
    void everySlotIsFlushedWhileOthersMayHoldMore() {
        nodes.run("FLUSHALL");
        assertEquals(List.of("FLUSHDB"), nodes.effects);
        tombstoneBudget.othersMayHaveMore(true);
        nodes.run("FLUSHALL");
        assertEquals(1 + 16384, nodes.effects.size());
    }

    /** All tries use the same nodes, so the time grows with the square of their number. */
    @Property(tries = 100)
    void aReplicaRemembersTheDeletionsOfItsPrimary(@ForAll long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 120; i++) {
            tombstoneBudget.othersMayHaveMore(random.nextBoolean());
            nodes.run(RandomCommand.draw(random, nodes.nowMs));
            nodes.nowMs += random.nextInt(3);
            nodes.assertSameKeys();
            if (i % 10 == 9) { // deletions stay
                nodes.assertSameDeletions();
            }
        }
    }
}
