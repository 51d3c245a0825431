package dev.rondo.server.persistence.snapshot;

import dev.rondo.server.datatype.FrozenMembers;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.ValueView;
import dev.rondo.server.rdb.RdbWriter;

/**
 * A large hash, set or sorted set as it was at the start of a snapshot. Its unchanged members are still read from the
 * value itself, under the lock of the slot that has it now.
 *
 * <p>Created under the slot's lock, by any thread. Then used by the thread that writes the snapshot.
 */
final class LargeCopy extends ValueView implements EncodedKeys.Copy {
    private final Value value;
    private final FrozenMembers<?> members;
    private final long version;
    private boolean hasMoreParts = true;

    LargeCopy(Slot home, Value value, FrozenMembers<?> members, long version) {
        super(home);
        this.value = value;
        this.members = members;
        this.version = version;
        home.attach(this);
        value.observe(this);
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public int writeTo(RdbWriter keys) {
        return members.writeStart(keys);
    }

    @Override
    public boolean writeMore(RdbWriter keys) {
        while (!members.writeNext(keys)) {
            if (!hasMoreParts) {
                return false;
            }
            Slot slot = lock();
            try {
                hasMoreParts = members.takePart();
            } finally {
                slot.unlock();
            }
        }
        return true;
    }

    @Override
    public void release() {
        Slot slot = lock();
        try {
            value.unobserve(this);
            slot.detach(this);
        } finally {
            slot.unlock();
        }
    }

    @Override
    public void changing(byte[] member) {
        members.changing(member);
    }
}
