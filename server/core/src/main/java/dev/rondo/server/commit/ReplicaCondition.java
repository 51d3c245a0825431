package dev.rondo.server.commit;

import org.jspecify.annotations.Nullable;

/** The condition that replicas have applied some commits. Confined to one event loop. */
public interface ReplicaCondition extends Condition {
    /** The state of a commit. */
    enum State {
        WAITING,
        /** Every replica has the commit. */
        CONFIRMED,
        /** The slot has no replica, and the rules allow writes without one. */
        UNREPLICATED,
        /** Another node serves the slot, and may not have the commit. */
        LOST
    }

    /** The state of a commit when it was last checked. */
    State state(int commit);

    /** The commit mode in which the commits were made. */
    CommitMode mode();

    @Override
    default @Nullable String error(int first, int next, boolean withTls) {
        State worst = State.CONFIRMED;
        for (int i = first; i < next && worst != State.LOST; i++) {
            worst = state(i) == State.CONFIRMED ? worst : state(i);
        }
        return worst == State.CONFIRMED ? null : mode().unconfirmed(worst == State.LOST);
    }
}
