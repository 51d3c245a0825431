package dev.rondo.server.replication.digest;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotObserver;
import java.util.BitSet;

/**
 * Finds the buckets in which a replica's entries differ from those of a slot that this node serves. Clients may write
 * to the slot between the steps, and every bucket that is touched counts as different. So after the last step, and
 * while the lock is still held, all other buckets are equal on both sides. Every method needs the slot's lock. Apart
 * from that, confined to the sync thread.
 */
public final class DigestComparison implements SlotObserver {
    private final Slot slot;
    private final SlotDigest theirs;
    private final SlotDigest ours;
    private final BitSet touched;

    /** The approximate size in bytes of the entries that the replica already has. Set by {@link #differences}. */
    public long equalBytes;

    /** Starts to observe the slot, until {@link #close}. */
    public DigestComparison(Slot slot, SlotDigest theirs) {
        this.slot = slot;
        this.theirs = theirs;
        this.ours = theirs.like();
        this.touched = new BitSet(theirs.buckets()); // full size now, because later there may be no memory
        slot.listeners().observe(this);
    }

    /** Adds the next entries to the digest. Returns true after the last ones. */
    public boolean step(int chunkBytes) {
        return ours.addNext(slot, chunkBytes);
    }

    /** The buckets that differ. Call this only after the last step. */
    public BitSet differences() {
        BitSet differing = ours.differences(theirs);
        differing.or(touched);
        equalBytes = ours.equalBytes(differing);
        return differing;
    }

    public int bucketOf(byte[] key) {
        return theirs.bucketOf(key);
    }

    public void close() {
        slot.listeners().unobserve(this);
    }

    @Override
    public void touched(byte[] key) {
        touched.set(bucketOf(key));
    }

    @Override
    public void cleared() {
        touched.set(0, theirs.buckets());
    }
}
