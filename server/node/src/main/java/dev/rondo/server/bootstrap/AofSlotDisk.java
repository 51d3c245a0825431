package dev.rondo.server.bootstrap;

import dev.rondo.server.cluster.table.SlotDisk;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.config.StartException;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.aof.SlotReplay;
import dev.rondo.server.persistence.snapshot.LoadException;
import dev.rondo.server.replay.Replayer;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.scripting.FunctionLibrary;
import dev.rondo.server.scripting.LibraryAnnouncement;
import dev.rondo.server.scripting.ScriptException;
import org.jspecify.annotations.Nullable;

/** The AOF of a node, as its cluster sees it. */
record AofSlotDisk(CoreParts core, SlotHistory positions) implements SlotDisk {

    @Override
    public void load() throws StartException {
        core.storage.load(
                new LoadedSlots(core.replayer, core.commands(), core.engine.scripts()), positions, core.clock.nowMs());
        FolderChecks.checkLoadedAof(core.config, core.databases);
        core.config.whenChanged(core.storage::follow);
    }

    @Override
    public boolean isOn() {
        return core.storage.aof().isOn();
    }

    @Override
    public void awaitRoom() {
        core.storage.aof().awaitRoom();
    }

    @Override
    public void flush() {
        core.storage.aof().flush(); // a node with a failing disk still serves reads
    }

    /** Takes what a cluster node has on disk besides the keys of a snapshot. */
    private record LoadedSlots(Replayer replayer, CommandTable commands, Scripts scripts) implements SlotReplay {
        @Override
        public @Nullable CommandSpec specOf(byte[][] command) {
            return commands.named(command);
        }

        @Override
        public boolean apply(Slot slot, long version, long nowMs, byte[][] command) {
            return replayer.apply(slot, version, nowMs, command, BorrowedValue.NONE) == null;
        }

        @Override
        public void library(String name, long version, byte[] code) {
            scripts.libraryChanges().restore(new LibraryAnnouncement(name, version, code, true));
        }

        @Override
        public String libraryName(byte[] code) throws LoadException {
            try {
                return FunctionLibrary.nameOf(code);
            } catch (ScriptException e) {
                throw new LoadException("a function library without a name");
            }
        }
    }
}
