package dev.rondo.server.keyspace;

import java.util.Locale;

/** Which keys are evicted when memory is short: the directive maxmemory-policy. The constants have Redis's order. */
public enum EvictionPolicy {
    VOLATILE_LRU(true, Order.IDLE),
    VOLATILE_LFU(true, Order.SELDOM_USED),
    VOLATILE_RANDOM(true, Order.RANDOM),
    VOLATILE_TTL(true, Order.SOON_EXPIRED),
    ALLKEYS_LRU(false, Order.IDLE),
    ALLKEYS_LFU(false, Order.SELDOM_USED),
    ALLKEYS_RANDOM(false, Order.RANDOM),
    NOEVICTION(false, Order.NONE);

    /** Which of the evictable keys goes first. */
    enum Order {
        IDLE,
        SELDOM_USED,
        SOON_EXPIRED,
        RANDOM,
        NONE
    }

    /** Scores of {@link Order#SOON_EXPIRED} count down from this, so that an earlier expiry has a higher score. */
    private static final long MAX_SCORE = Long.MAX_VALUE;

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

    /** Whether keys are evicted in random order. */
    public boolean isRandom() {
        return order == Order.RANDOM;
    }

    /** Whether entries record how often they are used, instead of when they were last used. */
    public boolean countsUses() {
        return order == Order.SELDOM_USED;
    }

    /** The eviction score of a key. Keys with higher scores are evicted first. */
    public long score(Entry entry, long nowMs, EvictionRules rules) {
        return switch (order) {
            case IDLE -> LruLfuClock.idleSeconds(entry.useMark(), nowMs);
            case SELDOM_USED ->
                LruLfuClock.MOST_FREQUENT - LruLfuClock.frequency(entry.useMark(), nowMs, rules.lfuDecayMinutes());
            case SOON_EXPIRED -> MAX_SCORE - entry.expireAtMs();
            case RANDOM, NONE -> 0;
        };
    }
}
