package dev.rondo.server.cluster.status;

import dev.rondo.server.keyspace.KeyCounts;
import dev.rondo.server.keyspace.KeyCounts.Holding;
import dev.rondo.server.keyspace.Keyspace;

/**
 * The numbers of slots by this node's role.
 *
 * @param primary slots that this node serves
 * @param replica slots of which this node has a complete replica
 * @param incomplete slots of which this node does not have its complete replica yet
 */
public record SlotCounts(int primary, int replica, int incomplete) {
    /** Counts the slots. Takes no lock. */
    public static SlotCounts of(Keyspace keyspace) {
        KeyCounts keyCounts = keyspace.keyCounts();
        return new SlotCounts(
                keyCounts.slots(Holding.SERVED),
                keyCounts.slots(Holding.COMPLETE_REPLICA),
                keyCounts.slots(Holding.INCOMPLETE_REPLICA));
    }
}
