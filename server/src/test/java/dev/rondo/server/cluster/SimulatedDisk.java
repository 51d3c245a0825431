package dev.rondo.server.cluster;

import dev.rondo.server.appendonly.LogUnit;
import dev.rondo.server.appendonly.LoggedCommand;
import dev.rondo.server.appendonly.SlotNote;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.disk.BaseListener;
import dev.rondo.server.disk.SlotContent;
import dev.rondo.server.disk.SlotLog;
import dev.rondo.server.disk.SlotReplay;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The append-only log of a simulated node. Everything is safe as soon as it is appended. */
final class SimulatedDisk implements SlotLog.Target {
    private record Unit(SlotNote note, List<LoggedCommand> commands) {}

    private final List<Unit> units = new ArrayList<>();

    @Override
    public boolean isOn() {
        return true;
    }

    @Override
    public long append(LogUnit unit) {
        List<LoggedCommand> commands = new ArrayList<>();
        for (int i = 0; i < unit.size(); i++) {
            commands.add(new LoggedCommand(units.size(), 0, unit.command(i), unit.version(i)));
        }
        LogUnit.Note note = Objects.requireNonNull(unit.note());
        SlotNote copy = new SlotNote(note.slot(), note.term(), note.sequence(), note.version(), note.nowMs());
        units.add(new Unit(copy, commands));
        return 0;
    }

    @Override
    public int requireNewBase() {
        return 1;
    }

    @Override
    public boolean hasBase(int number) {
        return number == 0;
    }

    @Override
    public int beginnings() {
        return 0;
    }

    @Override
    public void onNewBase(BaseListener listener) {} // there is none

    /** Fills the empty slots of a node that starts again. */
    void load(Keyspace keyspace, SlotHistory history) {
        SlotContent content = new SlotContent(keyspace, history, new Commands());
        try {
            for (Unit each : units) {
                content.note(each.note);
                if (!each.commands.isEmpty()) {
                    content.unit(each.commands);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        content.end();
    }

    private static final class Commands implements SlotReplay {
        @Override
        public boolean apply(Slot slot, long version, long nowMs, byte[][] command) {
            return SimulatedCommands.run(slot, version, command);
        }

        @Override
        public void library(String name, long version, byte[] code) {
            throw new IllegalArgumentException(name);
        }

        @Override
        public String libraryName(byte[] code) {
            throw new IllegalArgumentException();
        }
    }
}
