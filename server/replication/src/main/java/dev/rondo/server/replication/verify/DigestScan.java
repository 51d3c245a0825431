package dev.rondo.server.replication.verify;

import dev.rondo.membership.NodeId;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.digest.ChunkedScan;
import dev.rondo.server.replication.digest.SlotDigest;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotState.Phase;
import dev.rondo.server.replication.state.SlotStates;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Computes the digests of all slots that this node holds, so that its replicas can be compared with those of other
 * nodes. It holds a slot's lock for one chunk of entries at a time. A slot is {@link ReplicaDigest#UNSETTLED} if it
 * changes between two chunks, if a script occupies it, or if it is being handed over. Confined to the sync thread.
 */
public final class DigestScan {
    /** Must be the same on every node. */
    private static final long SEED = 0;

    private static final int SLOTS_PER_STEP = 64;

    private final Keyspace keyspace;
    private final NodeId self;
    private final SlotStates states;
    private final int chunkBytes;
    private final List<ReplicaDigest> digests = new ArrayList<>();
    private final CompletableFuture<List<ReplicaDigest>> result = new CompletableFuture<>();
    private int next;
    /** The digest of the next slot; null if it has not begun. */
    private @Nullable SlotDigest digest;

    private long sequence;

    public DigestScan(Keyspace keyspace, NodeId self, SlotStates states, int chunkBytes) {
        this.keyspace = keyspace;
        this.self = self;
        this.states = states;
        this.chunkBytes = chunkBytes;
    }

    /** The digests of the slots that this node holds, in ascending order. */
    public CompletableFuture<List<ReplicaDigest>> result() {
        return result;
    }

    /** Processes the next entries. Returns true when there are no more, and the result is complete. */
    public boolean step() {
        try {
            boolean done = sumUpSome();
            if (done) {
                result.complete(digests);
            }
            return done;
        } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
            throw e;
        }
    }

    private boolean sumUpSome() {
        for (int i = 0; i < SLOTS_PER_STEP && next < KeySlot.SLOTS; i++) {
            Slot slot = keyspace.slot(next);
            slot.lock();
            try {
                if (!isDone(slot)) {
                    return false;
                }
            } finally {
                slot.unlock();
            }
            digest = null;
            next++;
        }
        return next == KeySlot.SLOTS;
    }

    private boolean isDone(Slot slot) {
        if (slot.role() == Slot.Role.ABSENT) {
            return true;
        }
        SlotState state = states.of(slot);
        NodeId primary = !state.phase().isReplica() ? self : state.phase() == Phase.IN_SYNC ? state.primary() : null;
        boolean settled = primary != null && slot.role() != Slot.Role.PARKED && !slot.isOccupied();
        if (!settled || digest != null && sequence != slot.position().sequence()) {
            digests.add(new ReplicaDigest(slot.index(), primary, ReplicaDigest.UNSETTLED, 0));
            return true;
        }
        if (slot.size() == 0) {
            digests.add(new ReplicaDigest(slot.index(), primary, slot.position().sequence(), 0));
            return true;
        }
        if (digest == null) {
            digest = new SlotDigest(SEED, 1);
            sequence = slot.position().sequence();
        }
        boolean isComplete = digest.addNext(slot, chunkBytes);
        if (isComplete) {
            digests.add(new ReplicaDigest(slot.index(), primary, sequence, digest.total()));
        }
        return isComplete;
    }

    /** Computes the digest of each entry of a slot. Clients may write to the slot meanwhile. */
    public static List<ReplicaDigest.OfEntry> entries(Slot slot, int chunkBytes) {
        List<ReplicaDigest.OfEntry> entries = new ArrayList<>();
        long from = 0;
        do {
            List<Unfinished> found = new ArrayList<>();
            slot.lock();
            try {
                from = new ChunkedScan(chunkBytes).scan(slot, from, entry -> {
                    SlotDigest digest = new SlotDigest(SEED, 1);
                    found.add(new Unfinished(entry.key(), entry.version(), entry.expireAtMs(), digest));
                    return digest.add(entry);
                });
            } finally {
                slot.unlock();
            }
            found.forEach(each -> entries.add(each.finish()));
        } while (from != 0);
        return entries;
    }

    /** The digest of an entry. A long string is hashed only after the slot is unlocked. */
    private record Unfinished(byte[] key, long version, long expireAtMs, SlotDigest digest) {
        ReplicaDigest.OfEntry finish() {
            return new ReplicaDigest.OfEntry(key, version, expireAtMs, digest.total());
        }
    }
}
