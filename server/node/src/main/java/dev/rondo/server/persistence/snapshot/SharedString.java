package dev.rondo.server.persistence.snapshot;

import dev.rondo.server.encoding.StringValue.RawString;
import dev.rondo.server.keyspace.CopyOnWriteView;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.rdb.RdbWriter;

/**
 * A long string that can change in place, such as a bitmap. The snapshot reads its array without the lock. If the key
 * changes or is removed meanwhile, the key's string gets a copy of the array, and the snapshot keeps the old one.
 *
 * <p>Created under the slot's lock, and used by the thread that writes the snapshot. The methods of {@link
 * CopyOnWriteView} are called under the slot's lock, by any thread.
 */
final class SharedString implements EncodedKeys.Copy, CopyOnWriteView {
    private final Entry entry;
    private final RawString string; // what clients see; guarded by the slot's lock
    private final RawString view; // what the snapshot reads
    private final byte[] key;
    private final long expireAtMs;
    private final long version;
    private volatile Slot home;
    private boolean isOutOfMemory; // guarded by the slot's lock

    SharedString(Slot home, Entry entry, RawString string) {
        this.home = home;
        this.entry = entry;
        this.string = string;
        this.view = string.view();
        this.key = entry.name();
        this.expireAtMs = entry.expireAtMs();
        this.version = entry.version();
        home.attach(this);
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public int writeTo(RdbWriter keys) {
        int rdbVersion = keys.writeKey(key, expireAtMs, view);
        Slot slot = SlotSnapshot.lock(() -> home);
        try {
            if (isOutOfMemory) { // a client may have changed the array while it was read
                throw new IllegalStateException("there is not enough memory to keep the old value of a key");
            }
            return rdbVersion;
        } finally {
            slot.unlock();
        }
    }

    @Override
    public void release() {
        Slot slot = SlotSnapshot.lock(() -> home);
        try {
            slot.detach(this);
        } finally {
            slot.unlock();
        }
    }

    @Override
    public void movedTo(Slot newHome) {
        home = newHome;
    }

    @Override
    public void changing(Entry changed) {
        try {
            if (changed == entry && !isOutOfMemory) {
                string.leave(view);
            }
        } catch (OutOfMemoryError e) { // the snapshot fails, and not the client's command
            isOutOfMemory = true;
        }
    }

    @Override
    public void clearing(Entry[] all, long bytes) {}

    @Override
    public boolean has(Entry any) {
        return any != entry || isOutOfMemory || string.array() != view.array();
    }
}
