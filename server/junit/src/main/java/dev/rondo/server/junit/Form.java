package dev.rondo.server.junit;

/** What {@link RondoTest} starts. */
public enum Form {
    /** One server, as a plain Redis. It suits every client, and starts fastest. */
    SINGLE,

    /** One plain Redis on several nodes, with failover. It suits every client. */
    REPLICATED,

    /** A Redis Cluster. It needs a client in cluster mode. */
    SHARDED
}
