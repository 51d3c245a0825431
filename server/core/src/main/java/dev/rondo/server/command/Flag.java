package dev.rondo.server.command;

import java.util.Locale;

/** The flags of commands. Those in COMMAND INFO have the same names and order as in Redis. */
public enum Flag {
    WRITE,
    READONLY,
    DENYOOM,
    MODULE,
    ADMIN,
    PUBSUB,
    NOSCRIPT,
    BLOCKING,
    LOADING,
    STALE,
    SKIP_MONITOR,
    SKIP_SLOWLOG,
    ASKING,
    FAST,
    NO_AUTH,
    NO_MANDATORY_KEYS,
    NO_ASYNC_LOADING,
    NO_MULTI,
    MOVABLEKEYS,
    ALLOW_BUSY,

    // COMMAND INFO omits the flags from here on.
    MAY_REPLICATE,
    TOUCHES_ARBITRARY_KEYS,
    /** A subscribed client may send it in RESP2. */
    ALLOW_SUBSCRIBED,
    /** It only sets state for later commands on the same connection. */
    CONNECTION_STATE,
    /** It starts a stream of replies that does not end. */
    ENDLESS_REPLY,
    /** It fails like a write while the disk fails, so that monitoring notices the fault. */
    HEALTH_CHECK,
    /** It reads or changes every database, so its user needs the rule "alldbs". */
    ALL_DATABASES,
    /** It reads the selected database, although it neither names keys nor runs on all slots. */
    READS_DATABASE,
    /** It waits for another server. */
    NETWORK_IO,
    /** Its first argument is the database for later commands. */
    SELECTS_DATABASE;

    final long bit = 1L << ordinal();

    /** Whether COMMAND INFO omits the flag. */
    public boolean isHidden() {
        return compareTo(MAY_REPLICATE) >= 0;
    }

    /** The name in COMMAND INFO. */
    public String redisName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
