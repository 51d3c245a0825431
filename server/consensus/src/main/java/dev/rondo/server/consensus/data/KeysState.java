package dev.rondo.server.consensus.data;

/** What the keys of a group are on this node. */
public enum KeysState {
    /** The node is no member of the group. */
    ABSENT,
    /** They are in a state that the group never had: during a load, or until a rollback has ended. */
    LOADING,
    /** They come from a checkpoint, and still lack the log after it. So they can be of any age. */
    REPLAYING,
    /** Only the log changes them. */
    REPLICA,
    /** This node leads the group, and clients change them. */
    PRIMARY
}
