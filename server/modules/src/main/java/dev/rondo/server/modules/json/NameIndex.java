package dev.rondo.server.modules.json;

import dev.rondo.server.encoding.SeededHash;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members of a large object: an immutable hash trie. An entry has the hash of a name in its low half, and
 * the position in its high half. Each level uses the next bits of the hash.
 */
final class NameIndex {
    /** The average memory of an entry, with its share of the nodes. */
    static final long ENTRY_BYTES = 14;

    private static final int BITS = 3;
    private static final int MAX_ENTRIES = 32;
    private static final NameIndex EMPTY = new NameIndex(new long[0], null);

    private final long[] entries;
    private final NameIndex @Nullable [] children; // null in a leaf

    private NameIndex(long[] entries, NameIndex @Nullable [] children) {
        this.entries = entries;
        this.children = children;
    }

    static long entry(byte[] name, int position) {
        return (long) position << Integer.SIZE | Integer.toUnsignedLong(SeededHash.of(name));
    }

    static NameIndex of(long[] entries) {
        return of(entries, 0);
    }

    private static NameIndex of(long[] entries, int shift) {
        if (entries.length <= MAX_ENTRIES || shift >= Integer.SIZE) {
            return entries.length == 0 ? EMPTY : new NameIndex(entries, null);
        }
        NameIndex[] children = new NameIndex[1 << BITS];
        Arrays.setAll(
                children,
                i -> of(
                        Arrays.stream(entries)
                                .filter(each -> branch(each, shift) == i)
                                .toArray(),
                        shift + BITS));
        return new NameIndex(EMPTY.entries, children);
    }

    private static int branch(long entry, int shift) {
        return (int) entry >>> shift & (1 << BITS) - 1;
    }

    /** The first position that has the hash of the name and passes the test, or -1. */
    int find(byte[] name, IntPredicate hasName) {
        int hash = SeededHash.of(name);
        NameIndex node = this;
        for (int shift = 0; node.children != null; shift += BITS) {
            node = node.children[branch(hash, shift)];
        }
        for (long entry : node.entries) {
            int position = (int) (entry >>> Integer.SIZE);
            if ((int) entry == hash && hasName.test(position)) {
                return position;
            }
        }
        return -1;
    }

    NameIndex with(byte[] name, int position) {
        long entry = entry(name, position);
        return changed(entry, 0, leaf -> {
            long[] more = Arrays.copyOf(leaf, leaf.length + 1);
            more[leaf.length] = entry;
            return more;
        });
    }

    NameIndex without(byte[] name, int position) {
        long entry = entry(name, position);
        return changed(
                entry,
                0,
                leaf -> Arrays.stream(leaf).filter(each -> each != entry).toArray());
    }

    private NameIndex changed(long entry, int shift, UnaryOperator<long[]> change) {
        if (children == null) {
            return of(change.apply(entries), shift);
        }
        NameIndex[] copy = children.clone();
        int branch = branch(entry, shift);
        copy[branch] = children[branch].changed(entry, shift + BITS, change);
        return Arrays.stream(copy).allMatch(EMPTY::equals) ? EMPTY : new NameIndex(entries, copy);
    }
}
