package dev.rondo.server.cluster;

import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.SlotTally;
import dev.rondo.server.keyspace.SlotTally.Holding;

/**
 * The numbers of slots by this node's role.
 *
 * @param primary slots that this node serves
 * @param replica slots of which this node has a complete replica
 * @param incomplete slots of which this node does not have its complete replica yet
 */
record SlotCounts(int primary, int replica, int incomplete) {
    /** Counts the slots. Takes no lock. */
    static SlotCounts of(Keyspace keyspace) {
        SlotTally tally = keyspace.tally();
        return new SlotCounts(
                tally.slots(Holding.SERVED),
                tally.slots(Holding.COMPLETE_REPLICA),
                tally.slots(Holding.INCOMPLETE_REPLICA));
    }
}
