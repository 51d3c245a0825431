package dev.rondo.server.keyspace;

import dev.rondo.server.memory.EvictionRules;
import java.util.random.RandomGenerator;

/**
 * The LRU field of a key, as Redis calls it: an int that tells when or how often the key was used.
 *
 * <ul>
 *   <li>If the policy depends on the time of the last use, the field is this time in seconds (modulo 2^32).
 *   <li>If the policy counts uses, the field has Redis's format. The low 8 bits are a counter that grows with the
 *       logarithm of the uses. The 16 bits above are the time of the last use in minutes, by which the counter decays.
 * </ul>
 *
 * <p>After a change of the policy, an old field is read in the new format until the key is used again, as in Redis.
 * Pure functions.
 */
public final class LruLfuClock {
    /** The counter of a new key. It gives the key a chance to be used before it is evicted. */
    static final int NEW_FREQUENCY = 5;

    public static final int MOST_FREQUENT = 255;
    private static final int COUNTER_BITS = 8;
    private static final int MINUTES_MASK = 0xffff;
    private static final long MS_PER_SECOND = 1000;
    private static final long MS_PER_MINUTE = 60_000;

    private LruLfuClock() {}

    /** The field of a key that is used now, as a time. */
    public static int ofTime(long nowMs) {
        return (int) (nowMs / MS_PER_SECOND);
    }

    /** The field of a key that is used now, with this counter. */
    public static int ofFrequency(int frequency, long nowMs) {
        return minutes(nowMs) << COUNTER_BITS | frequency;
    }

    /** The field of a new key. */
    static int ofNew(long nowMs, EvictionRules rules) {
        return rules.policy().countsUses() ? ofFrequency(NEW_FREQUENCY, nowMs) : ofTime(nowMs);
    }

    /** The field after one more use. */
    static int used(int field, long nowMs, EvictionRules rules, RandomGenerator random) {
        if (!rules.policy().countsUses()) {
            return ofTime(nowMs);
        }
        int frequency = frequency(field, nowMs, rules.lfuDecayMinutes());
        return ofFrequency(counted(frequency, rules.lfuLogFactor(), random.nextDouble()), nowMs);
    }

    /** The counter after one more use. The higher it is, the less likely it grows. */
    static int counted(int frequency, int logFactor, double chance) {
        if (frequency >= MOST_FREQUENT) {
            return MOST_FREQUENT;
        }
        double base = Math.max(0, frequency - NEW_FREQUENCY);
        return chance < 1 / (base * logFactor + 1) ? frequency + 1 : frequency;
    }

    /** The seconds since the last use. The field must be a time. */
    public static long idleSeconds(int field, long nowMs) {
        return Math.max(0, ofTime(nowMs) - field);
    }

    /** The counter after its decay until {@code nowMs}. */
    public static int frequency(int field, long nowMs, int decayMinutes) {
        int counter = field & MOST_FREQUENT;
        int passed = minutes(nowMs) - (field >>> COUNTER_BITS) & MINUTES_MASK;
        return decayMinutes == 0 ? counter : Math.max(0, counter - passed / decayMinutes);
    }

    private static int minutes(long nowMs) {
        return (int) (nowMs / MS_PER_MINUTE) & MINUTES_MASK;
    }
}
