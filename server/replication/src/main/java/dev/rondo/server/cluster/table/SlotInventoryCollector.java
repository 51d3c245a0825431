package dev.rondo.server.cluster.table;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.RestoredReplicas;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotMap;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.Replication;
import dev.rondo.server.replication.primary.ConfirmedReplicas;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotState.Phase;
import dev.rondo.server.replication.state.SlotStates;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Reports to the planner of slot tables what this node has of each slot. Runs on the membership thread. */
public final class SlotInventoryCollector {
    private final Replication replication;
    private final SlotStates states;
    /**
     * Whether the nodes keep their slots on disk. Then an outdated replica must not be served while the disk of another
     * node may have a newer one.
     */
    public volatile BooleanSupplier areKept = () -> false;

    private volatile boolean awaitsDisk;

    public SlotInventoryCollector(Replication replication) {
        this.replication = replication;
        this.states = replication.states();
    }

    public SlotInventory slotInventory() {
        InventoryBuilder builder = new InventoryBuilder();
        states.forEach(builder::add);
        awaitsDisk = builder.hasLeftOut;
        return builder.result();
    }

    /** Whether the last report has left out a replica that was not on disk yet, and must be repeated. Any thread. */
    public boolean awaitsDisk() {
        return awaitsDisk;
    }

    /** Collects the slots for one report, in ascending order. */
    private final class InventoryBuilder {
        private final BitSet primary = new BitSet(KeySlot.SLOTS);
        private final BitSet inSync = new BitSet(KeySlot.SLOTS);
        private final BitSet outdated = new BitSet(KeySlot.SLOTS);
        private final BitSet unmerged = new BitSet(KeySlot.SLOTS);
        private final BitSet stale = new BitSet(KeySlot.SLOTS);
        private final BitSet restored = new BitSet(KeySlot.SLOTS);
        private final long[] sequences = new long[KeySlot.SLOTS];
        private final long[] versions = new long[KeySlot.SLOTS];
        private final SlotMap.Builder<Long> terms = new SlotMap.Builder<>(0L);

        @SuppressWarnings("NullAway") // it does not see the @Nullable of a type argument
        private final SlotMap.Builder<@Nullable Identity> origins = new SlotMap.Builder<>(null);

        private final ConfirmedReplicas followers = replication.followers();
        private final boolean onlyAcknowledged = replication.requiresConfirmation();
        private final boolean isAlone = replication.isAlone();
        private long lastTerm;
        private boolean hasLeftOut;

        void add(SlotState state) {
            if (state.phase() == Phase.ABSENT && !state.hasOldEntries()) {
                return;
            }
            Slot slot = state.slot();
            int i = slot.index();
            slot.lock();
            try {
                assert states.isFound(state) : "regular tasks would not find slot " + i;
                if (state.hasOldEntries() || state.timeline().isRestored()) {
                    stale.set(i);
                }
                switch (state.phase()) {
                    case PRIMARY -> {
                        // A script may keep a slot here that the table has given to another node.
                        boolean isReplaced =
                                state.isPostponed() && state.handover().takenEpoch() == 0;
                        hold(isReplaced ? unmerged : primary, state);
                        followers.add(slot);
                        if (onlyAcknowledged) {
                            originFrom(i, isAlone ? state.timeline().inheritedFrom() : null);
                            restored.set(i, state.timeline().isOnlyFromDisk());
                        }
                    }
                    case IN_SYNC -> addInSync(state);
                    case HANDING_OVER, ORPHANED -> holdReplica(inSync, state); // the new primary may serve it
                    case LOST, MERGING -> hold(unmerged, state);
                    case MISSING, SYNCING -> addIncomplete(state);
                    case ABSENT -> {}
                }
                sequences[i] = onlyAcknowledged
                        ? slot.position().acknowledgedSequence()
                        : slot.position().sequence();
                versions[i] = onlyAcknowledged
                        ? slot.position().acknowledgedVersion()
                        : slot.position().lastVersion();
            } finally {
                slot.unlock();
            }
        }

        private void addInSync(SlotState state) {
            if (replication.diskLacksValue(state.slot())) {
                hasLeftOut = true;
            } else {
                holdReplica(inSync, state);
            }
        }

        private void addIncomplete(SlotState state) {
            if (!state.slot().wasComplete()) {
                return;
            }
            // Other disks may have newer replicas. The planner compares those that are reported as restored.
            if (state.timeline().isRestored()
                    || areKept.getAsBoolean() && state.timeline().hasTerm()) {
                restored.set(state.slot().index());
            }
            if (!state.timeline().isRestored()) {
                holdReplica(outdated, state);
            }
        }

        @SuppressWarnings("NullAway") // it does not see the @Nullable of a type argument
        private void originFrom(int slot, @Nullable Identity origin) {
            origins.from(slot, origin);
        }

        private void holdReplica(BitSet kind, SlotState state) {
            hold(kind, state);
            originFrom(state.slot().index(), state.origin());
        }

        private void hold(BitSet kind, SlotState state) {
            int slot = state.slot().index();
            kind.set(slot);
            if (state.termEpoch() != lastTerm) {
                lastTerm = state.termEpoch();
                terms.from(slot, lastTerm);
            }
        }

        SlotInventory result() {
            return SlotInventory.of(primary, inSync, outdated, unmerged, slot -> sequences[slot], origins.build())
                    .withTerms(terms.build())
                    .withOnlyAcknowledged(onlyAcknowledged)
                    .withStale(stale)
                    .withRestored(RestoredReplicas.of(restored, slot -> versions[slot], slot -> sequences[slot]))
                    .withFollowers(incarnations(followers.byOwner()));
        }
    }

    /** Replaces each peer by its current incarnation, which changes only on the membership thread. */
    private Map<Identity, BitSet> incarnations(Map<NodeId, BitSet> byPeer) {
        Map<Identity, BitSet> incarnations = new HashMap<>();
        byPeer.forEach((peer, slots) -> {
            Identity identity = replication.identityOf(peer);
            if (identity != null) {
                incarnations.put(identity, slots);
            }
        });
        return incarnations;
    }
}
