package dev.rondo.server.consensus.data;

import dev.rondo.membership.NodeId;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.state.SlotState.Phase;
import dev.rondo.server.replication.state.SlotStates;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The access to one group of a sharded cluster. It gives the slots their roles. Scripts occupy single slots here, so a
 * change need not wait for them: it {@linkplain Slot#displace takes} its slot.
 *
 * <p>The role of a replica can lag behind its state. Reads are still safe, because {@link RaftCommits} asks the log.
 */
public final class SlotAccess implements ClientAccess {
    /** Both methods are called under the slot's lock. */
    public interface Listener {
        /** Called before any request can use the slot. */
        void serves(Slot slot);

        void servesNoMore(Slot slot);
    }

    private final List<Slot> slots;
    private final SlotStates states;
    private final Listener listener;
    private volatile KeysState state = KeysState.ABSENT;

    // These change under the monitor, which is taken before the locks of slots.
    private volatile Phase phase = Phase.ABSENT;
    private volatile @Nullable NodeId leader;

    public SlotAccess(int group, SlotStates states, Listener listener) {
        this.slots = SlotGroups.slots(states.keyspace(), group);
        this.states = states;
        this.listener = listener;
    }

    @Override
    public void stateChanged(KeysState next) {
        state = next;
    }

    @Override
    public synchronized void lead() {
        phase = Phase.PRIMARY;
        leader = null;
        for (Slot slot : slots) {
            slot.locked(() -> {
                slot.displace();
                states.of(slot).replicate(Phase.PRIMARY, null);
                listener.serves(slot);
            });
        }
    }

    @Override
    public synchronized void follow(@Nullable NodeId newLeader, Runnable scriptInterrupted) {
        leader = newLeader;
        Phase next = replicaPhase();
        phase = next;
        for (Slot slot : slots) {
            slot.locked(() -> {
                boolean wasServed = slot.isServed();
                if (slot.isHalfDone()) {
                    scriptInterrupted.run();
                }
                states.of(slot).replicate(next, next == Phase.IN_SYNC ? newLeader : null);
                if (wasServed) {
                    slot.displace();
                    listener.servesNoMore(slot);
                }
            });
        }
    }

    private Phase replicaPhase() {
        return switch (state) {
            case ABSENT -> Phase.ABSENT;
            case LOADING, REPLAYING -> Phase.MISSING;
            case REPLICA, PRIMARY -> leader == null ? Phase.ORPHANED : Phase.IN_SYNC;
        };
    }

    @Override
    public boolean isOutdated() {
        return phase != Phase.PRIMARY && phase != replicaPhase();
    }

    @Override
    public synchronized void update() {
        if (isOutdated()) {
            follow(leader, () -> {}); // no slot is served, so no script has changes
        }
    }
}
