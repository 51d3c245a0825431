package dev.rondo.server.datatype;

import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.rdb.RdbWriter;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The members of a hash, set or sorted set as items. A scan finds the members that do not change. Any other member is
 * taken just before its first change, and the scan skips it. So each change costs constant time, whatever the size of
 * the value. Each member comes exactly once, as an RDB file requires.
 *
 * @param <M> a member with all that belongs to it; it never changes
 */
public abstract class MemberItems<M> implements ItemWriter, Value.MemberObserver {
    /** Steps of the scan in one call of {@link #writeNext}. Changed members add no bytes, but they take time. */
    private static final int MAX_SCANS = 256;

    private static final class Name extends HashTable.Node<Name> {
        Name(byte[] name) {
            super(name);
        }
    }

    private final Value value;
    private final ArrayDeque<M> taken = new ArrayDeque<>();
    private final HashTable<Name> changed = new HashTable<>();
    private long cursor;
    private boolean isScanned;
    private boolean isOutOfMemory;

    protected MemberItems(Value value) {
        this.value = value;
    }

    /** Passes a few members from the cursor on to {@link #found}. Returns the next cursor, 0 at the end. */
    protected abstract long scan(long from);

    /** Whether the scan has passed the members with this hash, so that it never takes them again. */
    protected boolean hasPassed(int hash) {
        return HashTable.hasPassed(cursor, hash);
    }

    /** The member as it is now; null if there is none with this name, or if the scan has taken it. */
    protected abstract @Nullable M find(byte[] name);

    protected abstract void write(M member, RdbWriter out);

    /** Writes what an RDB file has between the key and the number of members. */
    protected void beginInFile(RdbWriter out) {}

    /** Writes a member as an RDB file has it. Does not read the value. */
    protected void writeInFile(M member, RdbWriter out) {
        write(member, out);
    }

    protected final void found(byte[] name, M member) {
        if (!isSettled(name)) { // a scan meets members again after the table has shrunk
            taken.add(member);
        }
    }

    /** Whether the member is taken already, or did not exist at the start. */
    private boolean isSettled(byte[] name) {
        int hash = HashTable.hash(name);
        return isScanned || hasPassed(hash) || changed.find(name, hash) != null;
    }

    private void checkMemory() {
        if (isOutOfMemory) {
            throw new IllegalStateException("there is not enough memory to keep the old members of a value");
        }
    }

    /** Moves at most {@code steps} members to a queue, with at most as many scans. Returns whether more may follow. */
    final boolean take(int steps, Queue<M> to) {
        checkMemory();
        for (int i = 0; i < steps; i++) {
            if (taken.isEmpty() && !isScanned) {
                scanNext();
            }
            if (!taken.isEmpty()) {
                to.add(taken.remove());
            }
        }
        return !isScanned || !taken.isEmpty();
    }

    @Override
    public final boolean writeNext(RdbWriter out, int roomBytes) {
        checkMemory();
        for (int i = 0; i < MAX_SCANS && taken.isEmpty() && !isScanned; i++) {
            scanNext();
        }
        M next = taken.poll();
        if (next != null) {
            write(next, out);
        }
        return next != null || !isScanned;
    }

    private void scanNext() {
        cursor = scan(cursor);
        if (cursor == 0) {
            isScanned = true;
            close();
        }
    }

    @Override
    public final void detach() {
        while (!isScanned && value.pieces() <= 1) { // in a compact encoding, clients see the order of the members
            scanNext();
        }
        if (!isScanned) {
            value.observe(this);
        }
    }

    @Override
    public final void changing(byte[] name) {
        if (isOutOfMemory || isSettled(name)) {
            return;
        }
        try {
            M member = find(name);
            if (member != null) {
                taken.add(member);
            }
            changed.add(new Name(name));
        } catch (OutOfMemoryError e) { // the copy fails, and not the client's command
            isOutOfMemory = true;
            taken.clear();
            changed.clear();
        }
    }

    @Override
    public final void close() {
        value.unobserve(this);
    }
}
