package dev.rondo.server.replication;

import dev.rondo.membership.NodeId;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.SlotState.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Computes the digests of all slots that this node holds, so that its replicas can be compared with those of other
 * nodes. It holds a slot's lock for one chunk of entries at a time. A slot is {@link CopyDigest#UNSETTLED} if it
 * changes between two chunks, if a script occupies it, or if it is being handed over. Confined to the sync thread.
 */
final class Inventory {
    /** Must be the same on every node. */
    private static final long SEED = 0;

    private static final int SLOTS_PER_STEP = 64;

    private final Keyspace keyspace;
    private final NodeId self;
    private final SlotStates states;
    private final int chunkBytes;
    private final List<CopyDigest> digests = new ArrayList<>();
    private final CompletableFuture<List<CopyDigest>> result = new CompletableFuture<>();
    private int next;
    /** The digest of the next slot; null if it has not begun. */
    private @Nullable Digest digest;

    private long sequence;
    private long cursor;

    Inventory(Keyspace keyspace, NodeId self, SlotStates states, int chunkBytes) {
        this.keyspace = keyspace;
        this.self = self;
        this.states = states;
        this.chunkBytes = chunkBytes;
    }

    /** The digests of the slots that this node holds, in ascending order. */
    CompletableFuture<List<CopyDigest>> result() {
        return result;
    }

    /** Processes the next entries. Returns true when there are no more, and the result is complete. */
    boolean step() {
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
            digests.add(new CopyDigest(slot.index(), primary, CopyDigest.UNSETTLED, 0));
            return true;
        }
        if (slot.size() == 0) {
            digests.add(new CopyDigest(slot.index(), primary, slot.position().sequence(), 0));
            return true;
        }
        if (digest == null) {
            digest = new Digest(SEED, 1);
            sequence = slot.position().sequence();
            cursor = 0;
        }
        Digest sums = digest;
        cursor = new Chunk(chunkBytes).scan(slot, cursor, entry -> sums.add(entry));
        if (cursor == 0) {
            digests.add(new CopyDigest(slot.index(), primary, sequence, sums.total()));
        }
        return cursor == 0;
    }

    /** Computes the digest of each entry of a slot. Clients may write to the slot meanwhile. */
    static List<CopyDigest.OfEntry> entries(Slot slot, int chunkBytes) {
        List<CopyDigest.OfEntry> entries = new ArrayList<>();
        long from = 0;
        do {
            slot.lock();
            try {
                from = new Chunk(chunkBytes).scan(slot, from, entry -> {
                    Digest digest = new Digest(SEED, 1);
                    int bytes = digest.add(entry);
                    entries.add(
                            new CopyDigest.OfEntry(entry.key(), entry.version(), entry.expireAtMs(), digest.total()));
                    return bytes;
                });
            } finally {
                slot.unlock();
            }
        } while (from != 0);
        return entries;
    }
}
