package dev.rondo.server.datatype;

import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.RdbWriter;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Writes a hash, set or sorted set to an RDB file as it was at one moment, while clients go on changing it. The members
 * are taken in small parts under the lock that guards the value. They are encoded without the lock, by one thread.
 *
 * @param <M> a member with all that belongs to it
 */
public final class FrozenMembers<M> {
    /** Members that are taken under one hold of the lock, and steps of the scan that looks for them. */
    private static final int PART_STEPS = 256;

    private final MemberItems<M> items;
    private final RdbWriter start;
    private final int rdbVersion;
    private final ArrayDeque<M> part = new ArrayDeque<>();
    private long unwritten; // members that the start announces, and that are not written yet

    private FrozenMembers(byte[] key, long expireAtMs, Value value, MemberItems<M> items, Dialect dialect) {
        this.start = new RdbWriter(dialect, false);
        this.items = items;
        this.unwritten = value.size();
        this.rdbVersion = start.beginKey(key, expireAtMs, value);
        items.beginInFile(start);
        start.writeLength(unwritten);
    }

    /**
     * Keeps the present state of a key. Needs the lock.
     *
     * @return null if the snapshot must take a {@link Value#copy} instead
     */
    public static @Nullable FrozenMembers<?> of(byte[] key, long expireAtMs, Value value, Dialect dialect) {
        MemberItems<?> items = value.pieces() > 1 ? DataType.of(value).freeze(value) : null;
        return items == null ? null : new FrozenMembers<>(key, expireAtMs, value, items, dialect);
    }

    /** Writes what precedes the members, and returns the RDB version that a reader must support. */
    public int writeStart(RdbWriter out) {
        out.writeBytes(start.array(), 0, start.size());
        return rdbVersion;
    }

    /**
     * Takes the next members for {@link #writeNext}. Needs the lock.
     *
     * @return whether more may follow
     * @throws IllegalStateException if the value could not be kept as it was
     */
    public boolean takePart() {
        boolean hasMore = items.take(PART_STEPS, part);
        if (!hasMore && part.size() != unwritten) { // nobody could load the file
            throw new IllegalStateException(part.size() + " members of a value are left, instead of " + unwritten);
        }
        return hasMore;
    }

    /** Writes one of the members that were taken. Returns false if there is none. */
    public boolean writeNext(RdbWriter out) {
        M member = part.poll();
        if (member != null) {
            items.writeInFile(member, out);
            unwritten--;
        }
        return member != null;
    }

    /** Must be called before each change of a member, under the lock; see {@link Value#observe}. */
    public void changing(byte[] member) {
        items.changing(member);
    }
}
