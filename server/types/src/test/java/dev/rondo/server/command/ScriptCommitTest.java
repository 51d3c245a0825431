package dev.rondo.server.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.DataCommands;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the commit mode is told at the end of a script. */
class ScriptCommitTest {
    private static final long NOW_MS = 1_700_000_000_000L;

    private final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, BuiltIns.TYPES);
    private final Slot slot = databases.get(0).slotOf(Ascii.bytes("{t}"));
    private final List<Boolean> lost = new ArrayList<>();
    private final CommandRunner runner = new CommandRunner(
            new CommandTable(DataCommands.classic()), databases, (effects, nowMs) -> lost.add(effects.isLost()));

    @Test
    void aScriptThatHasKeptItsSlotCommitsItsChanges() {
        IdleScript script = new IdleScript();
        runner.begin(script, NOW_MS, "SET", "{t}a", "1");
        runner.end(script);
        assertEquals(List.of(false), lost);
    }

    /** In commit mode raft, a node can lose a slot during a script, and serve it again before the script ends. */
    @Test
    void theChangesAreLostWithTheSlot() {
        IdleScript script = new IdleScript();
        runner.begin(script, NOW_MS, "SET", "{t}a", "1");
        slot.lock();
        slot.become(Slot.Role.REPLICA, true);
        slot.displace();
        slot.become(Slot.Role.PRIMARY, true);
        slot.unlock();
        runner.end(script);
        runner.run(NOW_MS, "SET", "{t}a", "2");
        assertEquals(List.of(true, false), lost);
    }
}
