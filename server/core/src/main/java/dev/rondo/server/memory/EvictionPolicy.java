package dev.rondo.server.memory;

import java.util.Locale;

/** Which keys are evicted when memory is short: the directive maxmemory-policy. Redis has all but S3-FIFO. */
public enum EvictionPolicy {
    VOLATILE_LRU(true, Order.IDLE),
    VOLATILE_LFU(true, Order.LEAST_FREQUENT),
    VOLATILE_RANDOM(true, Order.RANDOM),
    VOLATILE_TTL(true, Order.SOON_EXPIRED),
    VOLATILE_LRM(true, Order.UNMODIFIED),
    ALLKEYS_LRU(false, Order.IDLE),
    ALLKEYS_LFU(false, Order.LEAST_FREQUENT),
    ALLKEYS_RANDOM(false, Order.RANDOM),
    ALLKEYS_LRM(false, Order.UNMODIFIED),
    ALLKEYS_S3FIFO(false, Order.QUEUED),
    NOEVICTION(false, Order.NONE);

    /** An order in which keys are evicted. */
    public enum Order {
        IDLE,
        UNMODIFIED,
        LEAST_FREQUENT,
        SOON_EXPIRED,
        RANDOM,
        QUEUED,
        NONE
    }

    private final boolean volatileOnly;
    private final Order order;

    EvictionPolicy(boolean volatileOnly, Order order) {
        this.volatileOnly = volatileOnly;
        this.order = order;
    }

    /** The policy with this {@link #redisName}, which must exist. */
    public static EvictionPolicy of(String redisName) {
        return valueOf(redisName.replace('-', '_').toUpperCase(Locale.ROOT));
    }

    public String redisName() {
        return name().replace('_', '-').toLowerCase(Locale.ROOT);
    }

    /** Whether only keys with an expiry can be evicted. */
    public boolean isVolatileOnly() {
        return volatileOnly;
    }

    /** Whether any keys are evicted. */
    public boolean evicts() {
        return order != Order.NONE;
    }

    /** Whether entries record how often they are used, instead of when they were last used. */
    public boolean countsUses() {
        return order == Order.LEAST_FREQUENT || order == Order.QUEUED;
    }

    /** Whether entries record when they were last changed, and reads leave no trace. */
    public boolean ignoresReads() {
        return order == Order.UNMODIFIED;
    }

    /** Which of the evictable keys goes first. */
    public Order order() {
        return order;
    }
}
