package dev.rondo.server.scripting;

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
public record LibraryAnnouncement(String name, long version, byte[] code, boolean isForeign) {
    /** The order is the same on every node, even for changes that two nodes made in the same millisecond. */
    static final Comparator<LibraryAnnouncement> LATEST_FIRST = Comparator.comparingLong(LibraryAnnouncement::version)
            .thenComparing(LibraryAnnouncement::name)
            .thenComparing(LibraryAnnouncement::code, Arrays::compareUnsigned)
            .reversed();

    /** Returns the same change, as if it had been made on this node. */
    LibraryAnnouncement asOwn() {
        return new LibraryAnnouncement(name, version, code, false);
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
