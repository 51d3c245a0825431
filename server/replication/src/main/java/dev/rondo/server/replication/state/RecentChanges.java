package dev.rondo.server.replication.state;

import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotObserver;
import dev.rondo.server.replication.protocol.Term;
import java.util.HashSet;
import java.util.Set;

/**
 * The keys that have changed since this node became the primary of a slot, as long as they are few. A replica that had
 * the same contents at that moment needs only these keys. Guarded by the slot's lock.
 */
public final class RecentChanges implements SlotObserver {
    private static final int MAX_KEYS = 128;
    /** Maximum number of changes to record, so that a few busy keys don't cost time forever. */
    private static final int MAX_CHANGES = 4096;

    private final Slot slot;
    private final Term before;
    private final long sequence;
    private Set<Key> keys = new HashSet<>(0);
    private int changes;
    private boolean isOver;

    /**
     * Starts to observe the slot.
     *
     * @param before the term of the slot's contents at this moment
     */
    RecentChanges(Slot slot, Term before) {
        this.slot = slot;
        this.before = before;
        this.sequence = slot.position().sequence();
        slot.listeners().observe(this);
    }

    /**
     * Whether the changed keys are known, and a replica at this position was equal to the slot when the observation
     * began.
     */
    public boolean beganAt(Term term, long atSequence) {
        return !isOver && sequence == atSequence && before.equals(term);
    }

    public Set<Key> keys() {
        return keys;
    }

    @Override
    public void touched(byte[] key) {
        if (++changes > MAX_CHANGES || keys.add(new Key(key)) && keys.size() > MAX_KEYS) {
            end();
        }
    }

    @Override
    public void cleared() {
        end();
    }

    void end() {
        if (!isOver) {
            isOver = true;
            keys = Set.of();
            slot.listeners().unobserve(this);
        }
    }
}
