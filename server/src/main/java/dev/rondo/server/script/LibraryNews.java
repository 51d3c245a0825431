package dev.rondo.server.script;

import java.util.Arrays;
import java.util.Comparator;

/**
 * The latest known change of a library. The nodes of a cluster exchange these changes, and the later one of two wins.
 * Immutable.
 *
 * @param version a hybrid logical clock
 * @param code empty if the library was deleted; callers must not change it
 * @param isForeign whether the change came from another node, and no client has requested the same change here
 */
public record LibraryNews(String name, long version, byte[] code, boolean isForeign) {
    /** The order is the same on every node, even for changes that two nodes made in the same millisecond. */
    public static final Comparator<LibraryNews> LATEST_FIRST = Comparator.comparingLong(LibraryNews::version)
            .thenComparing(LibraryNews::name)
            .thenComparing(LibraryNews::code, Arrays::compareUnsigned)
            .reversed();

    /** Returns the same change, as if it had been made on this node. */
    LibraryNews asOwn() {
        return new LibraryNews(name, version, code, false);
    }

    /** Whether both changes have the same result. */
    boolean isSame(byte[] otherCode) {
        return Arrays.equals(code, otherCode);
    }

    /** Whether the library was deleted. */
    public boolean isDeletion() {
        return code.length == 0;
    }
}
