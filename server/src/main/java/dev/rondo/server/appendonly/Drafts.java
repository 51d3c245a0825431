package dev.rondo.server.appendonly;

import dev.rondo.server.resp.Ascii;
import org.jspecify.annotations.Nullable;

/**
 * Encodes small units before their threads take the lock of the log. All writes of a node pass this lock, so it should
 * be held only for copying. Thread-safe.
 */
final class Drafts {
    /** Larger commands are encoded under the lock. Most of their time is copying anyway. */
    private static final int MAX_COMMAND_BYTES = 2048;
    /** Room for all that a block has besides the command: its header, a note, and the marks of a transaction. */
    private static final int SPARE_BYTES = 1024;
    /** What an argument takes besides its bytes, at most. */
    private static final int ARGUMENT_BYTES = Ascii.MAX_LONG_DIGITS + 5;

    private final ThreadLocal<Block> drafts = ThreadLocal.withInitial(() -> new Block(MAX_COMMAND_BYTES + SPARE_BYTES));

    /**
     * Encodes a unit of one small command, as if its database were selected. Returns null for any other unit. The block
     * is valid until the next call on this thread.
     */
    @Nullable Block of(LogUnit unit) {
        if (unit.size() != 1 || !isSmall(unit.command(0))) {
            return null;
        }
        Block draft = drafts.get();
        draft.clearCommands();
        draft.add(unit, unit.database(0));
        return draft;
    }

    private static boolean isSmall(byte[][] command) {
        long bytes = 0;
        for (int i = 0; i < command.length && bytes <= MAX_COMMAND_BYTES; i++) {
            bytes += (long) command[i].length + ARGUMENT_BYTES;
        }
        return bytes <= MAX_COMMAND_BYTES;
    }
}
