package dev.rondo.server.keyspace;

/** What the keys of a node are to a replicated server. The role is the same for all slots of all databases. */
public enum GroupRole {
    /** The node is a single server, or belongs to a sharded cluster. */
    NONE,
    PRIMARY,
    /** Only the log changes the keys. Clients may read them. */
    REPLICA,
    /** As {@link #REPLICA}, but the keys are in a state that the group never had. Clients must not read them. */
    LOADING
}
