package dev.rondo.server.toy;

import dev.rondo.server.rdb.RdbFormatException;

/** A bug on purpose. */
public final class ReplayBugs {
    /** A tape with this number can be saved, but not loaded. */
    public static final long UNLOADABLE = -13;

    private ReplayBugs() {}

    static long loaded(long number) throws RdbFormatException {
        if (number == UNLOADABLE) {
            throw new RdbFormatException("a bug on purpose");
        }
        return number;
    }
}
