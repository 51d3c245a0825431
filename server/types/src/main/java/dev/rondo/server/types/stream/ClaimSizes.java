package dev.rondo.server.types.stream;

import dev.rondo.server.command.Call;

/**
 * An upper bound for the effects that {@link Claims} will make on one stream. Each effect repeats the names of the key,
 * the group and the consumer. The command may leave out any of the entries that it has added here.
 */
final class ClaimSizes {
    /** For a new consumer, the position of the group, and dropped entries. */
    private static final int OTHER_EFFECTS = 3;

    private long entries;
    private long idBytes;
    private long runs; // of entries with the same number of deliveries
    private long lastDeliveries;

    /** Adds the next entry. Neighbours with the same number of deliveries share an effect. */
    void add(StreamId id, long deliveries) {
        runs += entries == 0 || deliveries != lastDeliveries ? 1 : 0;
        lastDeliveries = deliveries;
        entries++;
        idBytes += id.toBytes().length;
    }

    /** Adds entries with any ids, in so many runs. */
    void addUnknown(long count, long moreRuns) {
        runs += moreRuns;
        entries += count;
        idBytes += count * StreamEffects.MAX_ID_BYTES;
    }

    long entries() {
        return entries;
    }

    /** Rejects the command unless there is room for the effects. */
    void require(Call call, byte[] key, StreamGroup group, byte[] consumer) {
        long effects = OTHER_EFFECTS + runs + entries / StreamEffects.MAX_IDS;
        call.effects().requireRoom(key, effects, effects * (group.name().length + consumer.length) + idBytes);
    }
}
