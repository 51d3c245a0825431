package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.expectError;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.snapshot.CheckpointFile;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.toy.ReplayBugs;
import dev.rondo.server.toy.TapeType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All nodes save the same values. So each one must load again, and one that does not must cost only its key. */
class UnloadableValuesTest {
    private static final TestHooks WITH_TAPES = TestHooks.NONE.withType(TapeType.TAPE);
    private static final String FOOTER = "0c000000000000000000";

    private static String bytes(String hex) {
        return Ascii.string(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    private static void run(WireClient client, String commands) {
        for (String command : commands.split("; ")) {
            Object reply = client.call(command.split(" "));
            assertFalse(reply instanceof WireClient.Err, () -> command + ": " + reply);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"100", "2"})
    void anEntryMayFollowADeletedOneWithAHigherId(String entriesInNode) {
        try (PlainNode node = PlainNode.shadowed("stream-node-max-entries", entriesInNode)) {
            WireClient client = node.connect();
            run(client, "XADD s 1-1 f v; XADD s 5-1 f v; XDEL s 5-1; XSETID s 5-1 MAXDELETEDID 1-1; XSETID s 2-1");
            run(client, "XADD s 3-1 f v");
            assertEquals(List.of(List.of("3-1", List.of("f", "v"))), client.call("XRANGE", "s", "2", "+"));
        }
    }

    @Test
    void restoredValuesInOddEncodingsAreRefusedOrStayLoadable() {
        try (PlainNode node = PlainNode.shadowed()) {
            WireClient client = node.connect();
            String backLengthOutside = "12 01 02 09 09000000 0100 8081 ff";
            expectError("ERR Bad data format", client.call("RESTORE", "l", "0", bytes(backLengthOutside + FOOTER)));

            String wideFlags = "0f 01 10 0000000000000001 0000000000000000 34 34000000 1400 0301 0001 0101 816602 0001"
                    + "c00202 0001 0001 817602 0401 0201 0101 0001 817602 0401"
                    + "0201 0201 0001 817602 0401 ff 03 0300 00";
            assertEquals("OK", client.call("RESTORE", "s", "0", bytes(wideFlags + FOOTER)));
            assertEquals(2L, client.call("XTRIM", "s", "MAXLEN", "1"));

            String latestExpiry = "16 01 817fffffffffffffff 0166 0176";
            assertEquals("OK", client.call("RESTORE", "h", "0", bytes(latestExpiry + FOOTER)));

            String id = "0000000000000001 0000000000000000";
            String negativeDeliveries = wideFlags.replaceAll("00$", "") + "01 0167 0300 01" + id
                    + "0100000000000000 81fffffffffffffffb 01 0163 0100000000000000 01" + id;
            assertEquals("OK", client.call("RESTORE", "p", "0", bytes(negativeDeliveries + FOOTER)));
            run(client, "XCLAIM p g c 0 1-0");
        }
    }

    @Test
    @UnexplainedRepairs.Expected
    void aValueThatDoesNotLoadIsQuarantinedIfItsFileIsIntact(@TempDir Path folder) throws IOException {
        String[] directives = {"dir", folder.toString()};
        try (PlainNode node = PlainNode.with(WITH_TAPES, directives)) {
            String unloadable = " 1 " + ReplayBugs.UNLOADABLE + " 2";
            run(node.connect(), "SET b x; TAPE.ADD c" + unloadable + "; TAPE.ADD d" + unloadable + "; SET a y; SAVE");
        }
        Path file = folder.resolve("dump.rdb");
        Databases ofCheckpoint =
                new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, new DataTypes(List.of(TapeType.TAPE)));
        CheckpointFile.read(file, ofCheckpoint, 0);
        assertEquals(2, ofCheckpoint.memory().quarantined().keys());
        try (PlainNode node = PlainNode.with(WITH_TAPES, directives)) {
            WireClient client = node.connect();
            assertEquals(List.of("y", "x"), List.of(client.call("GET", "a"), client.call("GET", "b")));
            expectError("QUARANTINED", client.call("TAPE.SUM", "c"));
            run(client, "DEL d; TAPE.ADD d " + ReplayBugs.UNLOADABLE + "; SAVE");
        }

        byte[] damaged = Files.readAllBytes(file);
        damaged[damaged.length - 1]++;
        Files.write(file, damaged);
        Exception refusal = assertThrows(Exception.class, () -> PlainNode.with(WITH_TAPES, directives));
        assertTrue(refusal.getMessage().contains("a bug on purpose"), refusal::getMessage);
    }
}
