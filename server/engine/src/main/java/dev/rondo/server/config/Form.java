package dev.rondo.server.config;

/** What a node is a part of. It can't change while the node runs. */
public enum Form {
    /** A server without other nodes. */
    SINGLE,
    /** A group in which each node has all keys. To clients and commands, it is a single server. */
    REPLICATED,
    /** A cluster that spreads the slots over its nodes. */
    SHARDED;

    /** Whether the node has a bus, and shares users and settings with other nodes. */
    public boolean hasPeers() {
        return this != SINGLE;
    }
}
