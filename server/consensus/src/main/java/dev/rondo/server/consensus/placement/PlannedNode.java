package dev.rondo.server.consensus.placement;

/** A node as the {@link GroupPlanner} sees it. */
public record PlannedNode(long number, State state, NodeProfile profile) {
    /** What happens to the places of a node. */
    public enum State {
        /** It can take more places. */
        UP,
        /** It is silent, and keeps its places. */
        AWAY,
        /** It was away for too long. It keeps only the places that no other node can take, since it may return. */
        OVERDUE,
        /** An operator removes it. Its groups shrink if the cluster has no other node for them. */
        LEAVING
    }

    public PlannedNode with(State other) {
        return new PlannedNode(number, other, profile);
    }

    public boolean keepsPlaces() {
        return (state == State.UP || state == State.AWAY) && profile.weight() > 0;
    }

    boolean takesPlaces() {
        return state == State.UP && profile.weight() > 0;
    }
}
