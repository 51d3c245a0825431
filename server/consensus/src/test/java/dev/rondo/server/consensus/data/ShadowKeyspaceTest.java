package dev.rondo.server.consensus.data;

import static dev.rondo.server.command.CommandSpec.command;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandRunner;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Flag;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replay.ShadowKeyspace;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.DataCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shows the shadow a command with each kind of bug that it must find. */
class ShadowKeyspaceTest {
    private final ShadowKeyspace shadow = new ShadowKeyspace(new RecordReplay());
    private final CommandTable table = table();
    private final Databases server = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, BuiltIns.TYPES);
    private final CommandRunner runner = new CommandRunner(table, server, shadow.follow(server, () -> table));

    private static CommandTable table() {
        List<CommandSpec> commands = new ArrayList<>(DataCommands.classic());
        commands.add(command("buggy", 3)
                .flags(Flag.WRITE)
                .keys(1, 1, 1, "OW", "update")
                .runs(ShadowKeyspaceTest::buggy));
        commands.add(command("buggyread", 2)
                .flags(Flag.READONLY)
                .keys(1, 1, 1, "RO", "access")
                .runs(call -> call.keys().slotOf(call.argument(1)).remove(call.argument(1), 1)));
        return new CommandTable(commands);
    }

    private static void buggy(Call call) {
        Entry entry = call.keys().set(call.argument(1), Ascii.bytes("value"));
        switch (call.isApplying() ? Ascii.string(call.argument(2)) : "") {
            case "error" -> throw new CommandException("ERR refused");
            case "fault" -> throw new IllegalStateException("a bug");
            case "value" -> call.keys().set(call.argument(1), Ascii.bytes("other"));
            case "expiry" -> call.keys().expireAt(entry, 5000);
            case "deletion" -> call.keys().delete(call.argument(1));
            default -> {}
        }
        if (Ascii.string(call.argument(2)).equals("clock")) {
            call.keys().expireAt(entry, call.nowMs() + 1);
        }
        call.reply().ok();
    }

    @Test
    void aWriteThatReplaysIsNoDifference() {
        runner.run(1000, "BUGGY", "{t}a", "none");
        runner.run(1000, "SADD", "{t}b", "1", "2", "3");
        runner.run(1000, "SPOP", "{t}b");
        assertEquals(Optional.empty(), shadow.takeDifference());
    }

    @ParameterizedTest
    @CsvSource({
        "error, ERR refused",
        "fault, a bug",
        "value, but its replay is a string",
        "expiry, the expiry 5000",
        "clock, the expiry 1001",
        "deletion, but its replay is missing"
    })
    void eachKindOfBugIsFound(String bug, String words) {
        assertEquals("+OK\r\n", runner.run(1000, "BUGGY", "{t}a", bug));

        String difference = shadow.takeDifference().orElseThrow().getMessage();
        assertTrue(difference.contains(words) && difference.endsWith("BUGGY {t}a " + bug), difference);
        runner.run(1000, "DEL", "{t}a");
        assertEquals(Optional.empty(), shadow.takeDifference());
    }

    @Test
    void aChangeWithoutAnEffectIsFoundAlthoughItsKeyIsOverwrittenLater() {
        runner.run(1000, "SET", "{t}a", "1");
        runner.run(1000, "BUGGYREAD", "{t}a");
        runner.run(1000, "SET", "{t}b", "1");
        runner.run(1000, "SET", "{t}a", "2");

        String difference = shadow.takeDifference().orElseThrow().getMessage();
        assertTrue(difference.startsWith("the key {t}a in database 0 is missing"), difference);
    }
}
