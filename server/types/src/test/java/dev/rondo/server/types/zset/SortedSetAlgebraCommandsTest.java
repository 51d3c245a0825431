package dev.rondo.server.types.zset;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.ProcessorTimeout;
import dev.rondo.server.command.CommandRunner;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.DataCommands;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What intersections and differences may cost. The sizes are such that the plain algorithms would take minutes. */
@ProcessorTimeout(seconds = 20)
@Tag("slow")
class SortedSetAlgebraCommandsTest {
    private static final int MEMBERS = 100_000;

    private final CommandRunner runner = new CommandRunner(
            new CommandTable(DataCommands.classic()),
            new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, BuiltIns.TYPES),
            (effects, nowMs) -> {});

    private String run(String line) {
        return runner.run(1, line.split(" "));
    }

    private void fill(String command, String beforeEachMember) {
        StringBuilder line = new StringBuilder(command);
        for (int i = 0; i < MEMBERS; i++) {
            line.append(beforeEachMember).append('m').append(i);
        }
        run(line.toString());
    }

    @Test
    void countingStopsAtTheLimitInAPlainSet() {
        fill("SADD {t}s", " ");
        for (int i = 0; i < 50_000; i++) {
            assertEquals(":3\r\n", run("ZINTERCARD 2 {t}s {t}s LIMIT 3"));
        }
        assertEquals(":99999\r\n", run("ZINTERCARD 1 {t}s LIMIT 99999"));
        assertEquals(":100000\r\n", run("ZINTERCARD 1 {t}s LIMIT 100001"));
    }

    @Test
    void manySmallInputsOfADifferenceAreWalkedOnce() {
        fill("ZADD {t}z", " 2 ");
        run("ZADD {t}sorted 1 m0 1 m1 1 other");
        run("SADD {t}plain m1 m10");
        String others = " {t}sorted {t}plain {t}none".repeat(20_000);
        assertEquals(":99997\r\n", run("ZDIFFSTORE {t}left 60001 {t}z" + others));
        assertEquals("*2\r\n$4\r\nm100\r\n$1\r\n2\r\n", run("ZRANGE {t}left 0 0 WITHSCORES"));
    }
}
