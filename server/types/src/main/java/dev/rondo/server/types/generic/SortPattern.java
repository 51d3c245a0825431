package dev.rondo.server.types.generic;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Errors;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.datatype.StringType;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.types.hash.HashValue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The pattern of BY or GET in a SORT. It determines the value that belongs to an element. Immutable.
 *
 * <ul>
 *   <li>The pattern {@code #} is the element itself.
 *   <li>In any other pattern, the element replaces the first {@code *}. The result is the name of a string.
 *   <li>If {@code ->field} follows, the result is the name of a hash, and the value is that of the field.
 *   <li>As in Redis, only the part of the pattern before a zero byte is searched for these characters.
 * </ul>
 */
final class SortPattern {
    private static final int NONE = -1;

    private final byte[] pattern;
    private final boolean element;
    private final int star;
    private final int nameEnd;

    SortPattern(byte[] pattern) {
        this.pattern = pattern;
        int end = indexOf(pattern, (byte) 0, 0, pattern.length);
        end = end == NONE ? pattern.length : end;
        element = end == 1 && pattern[0] == '#';
        star = indexOf(pattern, (byte) '*', 0, end);
        int arrow = star == NONE ? NONE : arrow(pattern, star + 1, end);
        nameEnd = arrow == NONE || arrow + 2 == end ? pattern.length : arrow;
    }

    private static int indexOf(byte[] bytes, byte wanted, int from, int to) {
        for (int i = from; i < to; i++) {
            if (bytes[i] == wanted) {
                return i;
            }
        }
        return NONE;
    }

    private static int arrow(byte[] bytes, int from, int to) {
        for (int i = from; i + 1 < to; i++) {
            if (bytes[i] == '-' && bytes[i + 1] == '>') {
                return i;
            }
        }
        return NONE;
    }

    /** Whether the pattern names another key for every element. */
    boolean namesKeys() {
        return star != NONE;
    }

    /** Whether the pattern names no key outside this slot, whatever the elements are. */
    boolean staysIn(int slot) {
        return element || KeySlot.ofPattern(pattern) == slot;
    }

    /** The number of bytes of the pattern that {@link #find} copies. */
    long copiedBytes() {
        return namesKeys() ? pattern.length : 0;
    }

    /** The value that belongs to an element; null if there is none. */
    byte @Nullable [] find(Call call, byte[] of) {
        if (element) {
            return of;
        }
        if (star == NONE) {
            return null;
        }
        Entry entry = call.keys().read(key(of));
        if (entry == null) {
            return null;
        }
        if (entry.unpacked() instanceof QuarantinedValue) {
            throw new CommandException(Errors.QUARANTINED);
        }
        if (nameEnd < pattern.length) {
            return entry.value() instanceof HashValue hash ? field(call, hash) : null;
        }
        if (entry.unpacked() instanceof ChunkedString string && string.isLarge()) {
            call.memory().requireWorkingRoom(string.length()); // callers count a copy only when they have it
        }
        return entry.type() == StringType.STRING ? StringValue.bytes(entry.value()) : null;
    }

    private byte[] key(byte[] of) {
        byte[] key = new byte[nameEnd - 1 + of.length];
        System.arraycopy(pattern, 0, key, 0, star);
        System.arraycopy(of, 0, key, star, of.length);
        System.arraycopy(pattern, star + 1, key, star + of.length, nameEnd - star - 1);
        return key;
    }

    private byte @Nullable [] field(Call call, HashValue hash) {
        byte[] field = Arrays.copyOfRange(pattern, nameEnd + 2, pattern.length);
        return hash.isExpired(field, call.fieldTimeMs()) ? null : hash.get(field);
    }
}
