package dev.rondo.server.persistence.aof.file;

import dev.rondo.server.request.BorrowedValue;
import org.jspecify.annotations.Nullable;

/** Commands that a reader of the AOF gets together or not at all. The AOF keeps neither a unit nor its annotation. */
public interface AofUnit {
    /** The fields of a {@link SlotAnnotation}. A unit that is reused can have them itself. */
    interface Note {
        int slot();

        @Nullable String term();

        long sequence();

        long version();

        long nowMs();
    }

    /** The number of commands. A unit without commands has only a {@link #note}. */
    int size();

    /** The database in which a command runs. */
    int database(int index);

    /** A command. Arguments of less than 64 KB are copied when the unit is appended. Others must not change. */
    byte[][] command(int index);

    /** The argument that a null stands for in a {@link #command}. */
    default BorrowedValue borrowed() {
        return BorrowedValue.NONE;
    }

    /** What the AOF says about the slot of the commands; null on a server without a cluster. */
    default @Nullable Note note() {
        return null;
    }

    /** The version of the keys that a command writes; 0 if it is that of the {@link #note}. */
    default long version(int index) {
        return 0;
    }
}
