package dev.rondo.server.consensus.transaction;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.protocol.EffectApplier;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Applies effects to slots, and also the changes of {@linkplain Slot#metadata metadata}. These look like a command
 * that no client can send. So the Raft log, the checkpoints and the followers need nothing else for transactions.
 * Thread-safe.
 */
public final class MetadataEffects implements EffectApplier {
    /** The empty name of the command. Its arguments are the name of the note, and the content unless it is removed. */
    private static final byte[] NOTE = {};

    private final EffectApplier commands;

    /**
     * @param commands applies all other effects
     */
    public MetadataEffects(EffectApplier commands) {
        this.commands = commands;
    }

    /** The effect that sets a note. */
    static byte[][] note(String name, byte[] content) {
        return new byte[][] {NOTE, Ascii.bytes(name), content};
    }

    /** The effect that removes a note. */
    static byte[][] withoutNote(String name) {
        return new byte[][] {NOTE, Ascii.bytes(name)};
    }

    public static boolean isMetadata(byte[][] command) {
        return Arrays.equals(command[0], NOTE);
    }

    /** The name of the note that an effect removes; null for all other effects. */
    static @Nullable String removedNote(byte[][] command) {
        return command.length == 2 && isMetadata(command) ? Ascii.string(command[1]) : null;
    }

    @Override
    public @Nullable String apply(Slot slot, long version, long nowMs, byte[][] command, BorrowedValue value) {
        if (!isMetadata(command)) {
            return commands.apply(slot, version, nowMs, command, value);
        }
        slot.setMetadata(Ascii.string(command[1]), command.length > 2 ? command[2] : null);
        return null;
    }
}
