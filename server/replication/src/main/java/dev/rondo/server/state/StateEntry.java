package dev.rondo.server.state;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One version of a user, setting, library or script. Of two entries for a name, the greater one wins. Immutable.
 *
 * @param stamps times of a hybrid logical clock, compared in order. The first one says when the name was created or
 *     deleted, and the last one when it was changed. Only users have more than one
 * @param parent the version that this entry has replaced where it was made; 0 if there was none, or it is not tracked
 * @param value null in a deletion
 */
public record StateEntry(
        List<Long> stamps, long parent, @Nullable ByteString value) implements Comparable<StateEntry> {
    /** What an entry counts besides its value. This limits the number of entries. */
    public static final int OVERHEAD_BYTES = 256;

    private static final Comparator<ByteString> BY_BYTES =
            Comparator.nullsFirst(ByteString.unsignedLexicographicalComparator());

    /** An entry of which the latest change wins. */
    public static StateEntry of(long version, @Nullable ByteString value) {
        return new StateEntry(List.of(version), 0, value);
    }

    /** The same for a text. */
    public static StateEntry ofText(long version, @Nullable String text) {
        return of(version, text == null ? null : ByteString.copyFromUtf8(text));
    }

    public long version() {
        return stamps.getLast();
    }

    public boolean isDeletion() {
        return value == null;
    }

    /** The value as text; null in a deletion. */
    public @Nullable String text() {
        return value == null ? null : value.toStringUtf8();
    }

    /** A copy of the value; empty in a deletion. */
    public byte[] bytes() {
        return value == null ? new byte[0] : value.toByteArray();
    }

    /** Whether this entry differs from one that it has won against, and was made without knowing that one. */
    public boolean overrules(StateEntry loser) {
        return parent < loser.version() && !Objects.equals(value, loser.value);
    }

    long sizeBytes() {
        return value == null ? 0 : OVERHEAD_BYTES + value.size();
    }

    @Override
    public int compareTo(StateEntry other) {
        int order = Arrays.compare(stamps.toArray(Long[]::new), other.stamps.toArray(Long[]::new));
        order = order != 0 ? order : BY_BYTES.compare(value, other.value);
        return order != 0 ? order : Long.compare(parent, other.parent);
    }
}
