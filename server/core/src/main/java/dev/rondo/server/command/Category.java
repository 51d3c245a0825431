package dev.rondo.server.command;

import java.util.Locale;

/** The ACL categories of Redis. */
public enum Category {
    KEYSPACE,
    READ,
    WRITE,
    SET,
    SORTEDSET,
    LIST,
    HASH,
    STRING,
    ARRAY,
    BITMAP,
    HYPERLOGLOG,
    GEO,
    STREAM,
    PUBSUB,
    ADMIN,
    FAST,
    SLOW,
    BLOCKING,
    DANGEROUS,
    CONNECTION,
    TRANSACTION,
    SCRIPTING,

    // In Redis, modules add these.
    JSON,
    BLOOM,
    CUCKOO,
    CMS,
    TOPK,
    TDIGEST;

    /** The name that follows '@' in ACL rules. */
    public String redisName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
