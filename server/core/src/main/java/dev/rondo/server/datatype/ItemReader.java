package dev.rondo.server.datatype;

import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;

/** Builds one value from the items that an {@link ItemWriter} wrote. Not thread-safe. */
public interface ItemReader {
    void readNext(RdbReader in) throws RdbFormatException;

    /** Returns the value, after the last item. */
    Object finish() throws RdbFormatException;

    /** Reads an item into a collection. */
    @FunctionalInterface
    interface Step {
        void readNext(RdbReader in) throws RdbFormatException;
    }

    /** A reader for a collection that is complete after the last step. */
    static ItemReader of(Object value, Step step) {
        return new ItemReader() {
            @Override
            public void readNext(RdbReader in) throws RdbFormatException {
                step.readNext(in);
            }

            @Override
            public Object finish() {
                return value;
            }
        };
    }
}
