package dev.rondo.membership.bus;

/** Which directions of a link between two nodes are cut, as seen from the node that cuts it. */
public enum LinkCut {
    /** What the other node sends does not arrive here. */
    INCOMING,
    /** What this node sends does not arrive there. */
    OUTGOING,
    /** Both directions are cut. */
    BOTH;

    public boolean cutsIncoming() {
        return this != OUTGOING;
    }

    public boolean cutsOutgoing() {
        return this != INCOMING;
    }
}
