package dev.rondo.server.cluster;

import dev.rondo.membership.Holdings;
import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.RestoredCopies;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.Replication;
import dev.rondo.server.replication.SlotState;
import dev.rondo.server.replication.SlotStates;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Reports to the planner of slot tables what this node has of each slot. Runs on the membership thread. */
final class HeldSlots {
    private final Keyspace keyspace;
    private final Replication replication;
    private final SlotStates states;
    /**
     * Whether the nodes keep their slots on disk. Then an outdated copy must not be served while the disk of another
     * node may have a newer one.
     */
    volatile BooleanSupplier areKept = () -> false;

    HeldSlots(Keyspace keyspace, Replication replication) {
        this.keyspace = keyspace;
        this.replication = replication;
        this.states = replication.states();
    }

    Holdings holdings() {
        BitSet primary = new BitSet(KeySlot.SLOTS);
        BitSet inSync = new BitSet(KeySlot.SLOTS);
        BitSet outdated = new BitSet(KeySlot.SLOTS);
        BitSet unmerged = new BitSet(KeySlot.SLOTS);
        BitSet stale = new BitSet(KeySlot.SLOTS);
        long[] sequences = new long[KeySlot.SLOTS];
        long[] terms = new long[KeySlot.SLOTS];
        long[] versions = new long[KeySlot.SLOTS];
        BitSet restored = new BitSet(KeySlot.SLOTS);
        @Nullable Identity[] origins = new Identity[KeySlot.SLOTS];
        Map<NodeId, BitSet> followers = new HashMap<>();
        for (Slot slot : keyspace.slots()) {
            int i = slot.index();
            SlotState state = states.of(slot);
            slot.lock();
            try {
                assert states.isFound(state) : "regular tasks would not find slot " + i;
                if (state.hasOldEntries()) {
                    stale.set(i);
                }
                switch (state.phase()) {
                    case PRIMARY -> {
                        // A script may keep a slot here that the table has given to another node.
                        boolean isReplaced = state.isPostponed() && state.takenEpoch() == 0;
                        (isReplaced ? unmerged : primary).set(i);
                        replication.addFollowers(followers, slot);
                    }
                    case HANDING_OVER, IN_SYNC, ORPHANED -> inSync.set(i); // the new primary may serve it by now
                    case LOST, MERGING -> unmerged.set(i);
                    case MISSING, COPYING -> {
                        // Other disks may have newer copies. The planner compares those that are reported as restored.
                        boolean isComparable = state.isRestored() || areKept.getAsBoolean() && state.hasTerm();
                        restored.set(i, slot.wasComplete() && isComparable);
                        outdated.set(i, slot.wasComplete() && !state.isRestored());
                        stale.set(i, stale.get(i) || state.isRestored());
                    }
                    case ABSENT -> {}
                }
                sequences[i] = slot.sequence();
                terms[i] = state.termEpoch();
                versions[i] = slot.lastVersion();
                origins[i] = state.origin();
            } finally {
                slot.unlock();
            }
        }
        return Holdings.of(primary, inSync, outdated, unmerged, slot -> sequences[slot], slot -> origins[slot])
                .withTerms(slot -> terms[slot])
                .withStale(stale)
                .withRestored(RestoredCopies.of(restored, slot -> versions[slot], slot -> sequences[slot]))
                .withFollowers(incarnations(followers));
    }

    /** Replaces each peer by its current incarnation, which changes only on the membership thread. */
    private Map<Identity, BitSet> incarnations(Map<NodeId, BitSet> byPeer) {
        Map<Identity, BitSet> incarnations = new HashMap<>();
        byPeer.forEach((peer, slots) -> {
            Identity life = replication.life(peer);
            if (life != null) {
                incarnations.put(life, slots);
            }
        });
        return incarnations;
    }
}
