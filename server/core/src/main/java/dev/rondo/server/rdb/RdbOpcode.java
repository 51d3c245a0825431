package dev.rondo.server.rdb;

/** The bytes that begin records in an RDB file, other than the types of values. */
final class RdbOpcode {
    /** In a file of Redis: what modules know about the next key. Redis 8.6 and later. */
    static final int KEY_METADATA = 243;
    /** In a file of Valkey: slots that another node was sending. Valkey 9.0 and later. */
    static final int SLOT_IMPORT = KEY_METADATA;

    /** Number of a cluster slot, and its numbers of keys. Redis 7.4 and later. */
    static final int SLOT_INFO = 244;

    static final int FUNCTION = 245;
    /** A function library before the release of Redis 7.0. */
    static final int EARLY_FUNCTION = 246;

    static final int MODULE_AUX = 247;
    /** Seconds since the last use of the next key. */
    static final int IDLE = 248;
    /** The use counter of the next key. */
    static final int FREQUENCY = 249;
    /** A name and a value about the file itself. */
    static final int AUX = 250;

    /** The numbers of keys, and of keys with an expiry, in the current database. */
    static final int SIZES = 251;

    static final int EXPIRY_MS = 252;
    static final int EXPIRY_SECONDS = 253;
    static final int DATABASE = 254;
    static final int END = 255;

    private RdbOpcode() {}
}
