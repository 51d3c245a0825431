package dev.rondo.server.types.stream;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.PrimaryAndReplica;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.keyspace.ClearedEntries;
import dev.rondo.server.keyspace.CopyOnWriteView;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What streams have learned since Redis 7.2. After each test, the replica must equal the primary. */
class StreamCommandsTest {
    private final PrimaryAndReplica nodes = new PrimaryAndReplica();

    @AfterEach
    void theReplicaHasFollowed() {
        nodes.assertSameKeys();
    }

    /** Runs commands, and returns the words and numbers of the last reply. */
    private String run(String commands) {
        String reply = "";
        for (String command : commands.split("; ", -1)) {
            reply = nodes.run(command.split(" "));
        }
        return reply.replaceAll("[*$]\\d+\r\n|:", "").replace("\r\n", " ").trim();
    }

    private void assertShows(String expected, String commands) {
        String reply = run(commands);
        assertTrue((reply + " ").contains(expected + " "), reply);
    }

    private void addFiveAndRead(int read) {
        for (int i = 1; i <= 5; i++) {
            run("XADD {t} " + i + " f v");
        }
        run("XGROUP CREATE {t} g 0; XREADGROUP GROUP g c COUNT " + read + " STREAMS {t} >");
    }

    @ParameterizedTest
    @CsvSource({"XTRIM {t} MAXLEN 1, 1", "XDEL {t} 1 2 3, 2", "XDEL {t} 2, $-1"})
    void removedEntriesLeaveNoLag(String removal, String lagBefore) {
        addFiveAndRead(1);
        assertShows("lag " + lagBefore, removal + "; XINFO GROUPS {t}");
        assertShows("entries-read 5 lag 0", "XREADGROUP GROUP g c STREAMS {t} >; XINFO GROUPS {t}");
    }

    @Test
    void ackedSparesWhatAGroupStillNeeds() {
        addFiveAndRead(4);
        assertEquals("1", run("XACK {t} g 2; XTRIM {t} MAXLEN 0 ACKED"));
        assertEquals("2 -1 2", run("XDELEX {t} ACKED IDS 3 1 2 5"));
        assertEquals("1 2 -1", run("XGROUP CREATE {t} h 1; XACKDEL {t} g ACKED IDS 3 1 3 5"));
        assertEquals("", run("XTRIM {t} MAXLEN 1 DELREF; XPENDING {t} g - + 9"));
    }

    @Test
    void aClaimTakesReleasedEntriesThenIdleOnesThenNewOnes() {
        addFiveAndRead(4);
        run("XDEL {t} 1; XNACK {t} g SILENT IDS 1 4; XNACK {t} g FATAL IDS 1 3");
        assertShows("pel-count 4 nacked-count 2", "XINFO STREAM {t} FULL");
        nodes.nowMs += 10;
        assertEquals(
                "{t} 4-0 f v %d 0 3-0 f v %d %d 2-0 f v 10 1 5-0 f v 0 0"
                        .formatted(nodes.nowMs, nodes.nowMs, Long.MAX_VALUE),
                run("XREADGROUP GROUP g d CLAIM 10 STREAMS {t} >"));
        assertEquals("3-0 d 0 " + Long.MAX_VALUE, run("XPENDING {t} g 3 3 1"));
    }

    @Test
    void aMessageIsAddedOnceUntilItExpiresOrNewerOnesReplaceIt() {
        nodes.primary.limits(new Limits(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 5, 2));
        String first = run("XADD {t} IDMPAUTO p * a 1 b 2");
        nodes.nowMs += 4999;
        assertEquals(first, run("XADD {t} IDMPAUTO p * b 2 a 1"));
        assertShows(
                "idmp-duration 5 idmp-maxsize 2 pids-tracked 1 iids-tracked 1 iids-added 1 iids-duplicates 1",
                "XINFO STREAM {t}");
        nodes.nowMs++;
        assertShows("pids-tracked 0 iids-tracked 0", "XINFO STREAM {t}");
        String second = run("XADD {t} IDMPAUTO p * a 1 b 2");
        assertNotEquals(first, second);
        assertEquals(second, run("XADD {t} IDMP p x * f v; XADD {t} IDMP q y * f v; XADD {t} IDMPAUTO p * a 1 b 2"));
        assertNotEquals(second, run("XADD {t} IDMP p y * f v; XADD {t} IDMPAUTO p * a 1 b 2"));
    }

    @Test
    void producersThatHaveGoneDoNotPileUp() {
        for (int i = 0; i < 500; i++) {
            nodes.nowMs += 10_000;
            run("XADD {t} IDMP p" + i + " i MAXLEN 1 * f v");
        }
        assertTrue(nodes.primary.memory().usage().dataBytes() < 20_000);
    }

    @ParameterizedTest
    @CsvSource({
        "XADD s IDMP p i ACKED MAXLEN = 2 LIMIT 3 5-0 f v, XADD s 5-0 f v; XIDMPRECORD s p i 5-0; XTRIM s MAXLEN 2 ACKED",
        "XADD s IDMPAUTO p MAXLEN 0 * f v, ''",
        "XTRIM s MINID = 4-0 LIMIT 2, XTRIM s MINID 4-0",
        "XDEL s 1, XDEL s 1"
    })
    void theEffectsOfRedisBecomeCommandsOfAClient(String effect, String expected) {
        List<String> commands =
                StreamEffects.forClient(
                                Stream.of(effect.split(" ")).map(Ascii::bytes).toArray(byte[][]::new))
                        .stream()
                        .map(command -> Stream.of(command).map(Ascii::string).collect(Collectors.joining(" ")))
                        .toList();
        assertEquals(expected, String.join("; ", commands));
    }

    @ParameterizedTest
    @CsvSource({"XACK {t} g 1", "XACKDEL {t} g IDS 1 1", "XNACK {t} g FAIL IDS 1 1", "XCFGSET {t} IDMP-MAXSIZE 1"})
    void aSnapshotGetsTheStreamBeforeItChanges(String command) {
        addFiveAndRead(1);
        Slot slot = nodes.primary.get(0).slotOf(Ascii.bytes("{t}"));
        byte[] before = DumpPayload.of(slot.find(Ascii.bytes("{t}")).value());
        List<byte[]> kept = new ArrayList<>();
        slot.attach(new CopyOnWriteView() {
            @Override
            public void movedTo(Slot home) {}

            @Override
            public void changing(Entry entry) {
                kept.add(DumpPayload.of(entry.value()));
            }

            @Override
            public void clearing(ClearedEntries all, long bytes) {}

            @Override
            public boolean has(Entry entry) {
                return !kept.isEmpty();
            }
        });
        run(command);
        assertArrayEquals(before, kept.get(0));
    }

    @Test
    void manyIdsForManyGroupsAreRefused() {
        for (int i = 0; i < 1400; i++) {
            nodes.prepare("XGROUP", "CREATE", "{t}", "g" + i, "0", "MKSTREAM");
        }
        assertShows("too much work", "XDELEX {t} DELREF IDS 100000" + " 1".repeat(100_000));
    }
}
