package dev.rondo.server.command;

import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a write with keys of several slots in steps that have one slot each. {@code rondo import} needs this to
 * follow a plain server into a sharded cluster. The write has succeeded at its source, and the target has the keys that
 * the source had before it.
 */
@FunctionalInterface
public interface CrossSlotWrite {
    /** For a command that writes only its first key. */
    CrossSlotWrite TO_FIRST_KEY = (arguments, keys, target) -> target.runOnCopies(keys[0]);
    /** For a command that writes only its last key. */
    CrossSlotWrite TO_LAST_KEY = (arguments, keys, target) -> target.runOnCopies(keys[keys.length - 1]);

    /** The cluster that gets the steps. */
    interface Target {
        /** Runs a command with keys of one slot. */
        void write(String name, byte[]... arguments);

        /** Returns the reply to a command that reads one string, after all earlier writes. */
        byte @Nullable [] read(String name, byte[]... arguments) throws IOException;

        /** Runs the command itself in the slot of this key, on temporary copies of its keys from other slots. */
        void runOnCopies(byte[] writtenKey) throws IOException;
    }

    /**
     * Repeats a command at the target, in parts of one slot each.
     *
     * @throws IOException if the target fails, or lacks what the source had
     */
    void split(byte[][] arguments, byte[][] keys, Target target) throws IOException;

    /** For a command that is a list of groups of so many arguments: runs the command {@code name} for each group. */
    static CrossSlotWrite forEach(String name, int groupSize) {
        return (arguments, keys, target) -> {
            for (int i = 1; i < arguments.length; i += groupSize) {
                target.write(name, Arrays.copyOfRange(arguments, i, i + groupSize));
            }
        };
    }
}
