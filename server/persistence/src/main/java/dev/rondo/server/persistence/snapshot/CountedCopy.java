package dev.rondo.server.persistence.snapshot;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.memory.SnapshotBudget;
import dev.rondo.server.rdb.RdbWriter;
import org.jspecify.annotations.Nullable;

/**
 * A copy that counts in the account of its snapshot until it is released. The copy of a large value shares its memory
 * with the key, so it counts only after {@link #dropped}. Any thread may call that method.
 */
final class CountedCopy implements EncodedKeys.Copy {
    private final SnapshotBudget.Account account;
    private final long ownBytes;
    private final long sharedBytes;
    private EncodedKeys.@Nullable Copy copy; // null when released; written under the monitor of this
    private long droppedBytes; // guarded by this

    /** @param sharedBytes the memory of a large value; 0 for any other */
    CountedCopy(EncodedKeys.Copy copy, long sharedBytes, SnapshotBudget.Account account) {
        this.copy = copy;
        this.account = account;
        this.sharedBytes = sharedBytes;
        this.ownBytes = sharedBytes > 0 ? 0 : copy.ownBytes();
        account.copied(ownBytes);
    }

    /** Called once if the key loses the shared value. */
    synchronized void dropped() {
        if (copy != null) {
            droppedBytes = sharedBytes;
            account.removed(sharedBytes);
        }
    }

    @Override
    public long version() {
        return requireNonNull(copy).version();
    }

    @Override
    public int writeTo(RdbWriter keys) {
        return requireNonNull(copy).writeTo(keys);
    }

    @Override
    public boolean writeMore(RdbWriter keys) {
        return requireNonNull(copy).writeMore(keys);
    }

    @Override
    public long ownBytes() {
        return ownBytes;
    }

    @Override
    public void release() {
        requireNonNull(copy).release(); // may lock a slot, so it is outside the monitor
        synchronized (this) {
            copy = null;
            account.copied(-ownBytes);
            account.removed(-droppedBytes);
        }
    }
}
