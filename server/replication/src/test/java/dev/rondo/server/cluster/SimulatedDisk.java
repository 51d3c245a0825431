package dev.rondo.server.cluster;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.aof.AofJournal;
import dev.rondo.server.persistence.aof.AofSlotLoader;
import dev.rondo.server.persistence.aof.SlotReplay;
import dev.rondo.server.persistence.aof.file.AofCommand;
import dev.rondo.server.persistence.aof.file.AofUnit;
import dev.rondo.server.persistence.aof.file.SlotAnnotation;
import dev.rondo.server.persistence.snapshot.BaseListener;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** The AOF of a simulated node. Everything is safe as soon as it is appended. */
public final class SimulatedDisk implements AofJournal.Target {
    private record Unit(SlotAnnotation note, List<AofCommand> commands) {}

    private final List<Unit> units = new ArrayList<>();

    public int lastBase;

    @Override
    public boolean isOn() {
        return true;
    }

    @Override
    public void append(AofUnit unit) {
        List<AofCommand> commands = new ArrayList<>();
        for (int i = 0; i < unit.size(); i++) {
            commands.add(new AofCommand(units.size(), unit.database(i), unit.command(i), unit.version(i), true));
        }
        AofUnit.Note note = Objects.requireNonNull(unit.note());
        SlotAnnotation copy =
                new SlotAnnotation(note.slot(), note.term(), note.sequence(), note.version(), note.nowMs());
        units.add(new Unit(copy, commands));
    }

    @Override
    public int requireNewBase() {
        return 1;
    }

    @Override
    public boolean hasBase(int number) {
        return number <= lastBase;
    }

    @Override
    public int beginnings() {
        return 0;
    }

    @Override
    public void onNewBase(BaseListener listener) {} // there is none

    /** Fills the empty slots of a node that starts again. */
    public void load(Keyspace keyspace, SlotHistory history) {
        AofSlotLoader content = new AofSlotLoader(keyspace, history, new Commands(), name -> {});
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
        public CommandSpec specOf(byte[][] command) {
            return CommandSpec.command(Ascii.string(command[0]).toLowerCase(Locale.ROOT), -2)
                    .keys(1, 1, 1, "RW");
        }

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
