package dev.rondo.compat.simulation.disk;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A change to a file that is in the page cache but not yet durable. */
sealed interface ContentChange {
    /** The place in the order of all changes to the disk. */
    long number();

    /** Where the written bytes end, or the new length of the file. */
    long end();

    /** Into how many parts a power cut can tear the change. */
    default int parts() {
        return 1;
    }

    void apply(Pages durable);

    /** Applies only the parts that survive. Asks once for each part, in order. */
    default void applyParts(Pages durable, BooleanSupplier survives) {
        if (survives.getAsBoolean()) {
            apply(durable);
        }
    }

    /** Whole sectors as they were after a write. Only the end of the file cuts one short. No bytes mean zeros. */
    record Write(long number, long position, int count, byte @Nullable [] bytes) implements ContentChange {
        @Override
        public long end() {
            return position + count;
        }

        @Override
        public int parts() {
            return (count + Device.SECTOR_BYTES - 1) / Device.SECTOR_BYTES;
        }

        @Override
        public void apply(Pages durable) {
            durable.write(position, bytes, 0, count);
        }

        @Override
        public void applyParts(Pages durable, BooleanSupplier survives) {
            for (int from = 0; from < count; from += Device.SECTOR_BYTES) {
                if (survives.getAsBoolean()) {
                    durable.write(position + from, bytes, from, Math.min(Device.SECTOR_BYTES, count - from));
                }
            }
        }
    }

    /** A shorter length. */
    record Truncation(long number, long end) implements ContentChange {
        @Override
        public void apply(Pages durable) {
            durable.resize(Math.min(durable.length(), end));
        }
    }

    /** What a failed sync leaves of a write: the length, without the bytes. */
    record Growth(long number, long end) implements ContentChange {
        @Override
        public void apply(Pages durable) {
            durable.resize(Math.max(durable.length(), end));
        }
    }
}
