package dev.rondo.server.cli.transfer;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.CrossSlotWrite;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.psync.UnfollowableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a command with keys of several slots on a sharded target, in the steps that the command declares
 * ({@link CrossSlotWrite}). The source is never asked. For one thread.
 */
final class CrossSlotCommands {
    private final TargetWriter target;
    private final CommandTable commands;
    private final ScratchKeys scratchKeys = new ScratchKeys();

    CrossSlotCommands(TargetWriter target, CommandTable commands) {
        this.target = target;
        this.commands = commands;
    }

    /** @param keys the very arrays that the command has as its keys */
    void run(SourceCommand command, byte[][] keys) throws UnfollowableException {
        CommandSpec spec = commands.named(command.arguments());
        CrossSlotWrite write = spec == null ? null : spec.crossSlotWrite();
        if (write == null) {
            throw UnfollowableException.of(command);
        }
        try {
            write.split(command.arguments(), keys, new Steps(command, keys));
        } catch (UnfollowableException e) {
            throw e;
        } catch (IOException e) {
            throw new UnfollowableException(String.valueOf(e.getMessage()));
        }
    }

    /** The steps of one command, in its database. */
    private final class Steps implements CrossSlotWrite.Target {
        private final SourceCommand command;
        private final byte[][] keys;

        Steps(SourceCommand command, byte[][] keys) {
            this.command = command;
            this.keys = keys;
        }

        @Override
        public void write(String name, byte[]... arguments) {
            target.add(SourceCommand.of(command.database(), name, arguments));
        }

        @Override
        public byte @Nullable [] read(String name, byte[]... arguments) throws UnfollowableException {
            return (byte[]) target.read(SourceCommand.of(command.database(), name, arguments));
        }

        /** Copies the inputs into the slot of the result. The copies exist only within one transaction. */
        @Override
        public void runOnCopies(byte[] writtenKey) throws UnfollowableException {
            int database = command.database();
            int slot = KeySlot.of(writtenKey);
            IdentityHashMap<byte[], byte[]> copies = new IdentityHashMap<>();
            List<SourceCommand> restores = new ArrayList<>();
            for (byte[] key : keys) {
                if (KeySlot.of(key) != slot && !copies.containsKey(key)) {
                    byte[] copy = scratchKeys.inSlot(slot, "copy-" + copies.size());
                    copies.put(key, copy);
                    List<?> replies = target.readAll(List.of(
                            SourceCommand.of(database, "DUMP", key), SourceCommand.of(database, "PEXPIRETIME", key)));
                    if (replies.get(0) instanceof byte[] payload) {
                        restores.addAll(target.stageIfLarge(
                                SourceCommand.restore(database, copy, (Long) replies.get(1), payload)));
                    }
                }
            }
            restores.forEach(target::add);
            target.add(new SourceCommand(
                    database,
                    Stream.of(command.arguments())
                            .map(each -> copies.getOrDefault(each, each))
                            .toArray(byte[][]::new)));
            write("DEL", copies.values().toArray(byte[][]::new));
        }
    }
}
