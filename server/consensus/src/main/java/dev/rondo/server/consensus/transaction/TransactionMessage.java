package dev.rondo.server.consensus.transaction;

import java.util.List;

/** What nodes tell each other about a transaction. Messages can get lost, doubled, late and out of order. */
sealed interface TransactionMessage {
    /** Why slots can't be reserved. */
    enum Refusal {
        /** Others use them, and the coordinator does not want to wait. */
        BUSY,
        /** The values of the keys are too large for a message. */
        TOO_LARGE,
        /** The log of the group has no room for a reservation. */
        LOG_FULL,
        /** Too few of its disks have room. */
        DISK_FULL;

        static Refusal of(int code) {
            return code >= 0 && code < values().length ? values()[code] : TOO_LARGE;
        }
    }

    TransactionId id();

    /** The coordinator asks the leader of a group to reserve the slots of some keys. */
    record Reserve(TransactionId id, boolean mayWait, boolean isWatching, List<byte[]> keys)
            implements TransactionMessage {}

    /**
     * The slots are reserved, and a majority knows that.
     *
     * @param isFull whether the leader has no memory for more
     * @param copies the keys that exist
     */
    record Reserved(
            TransactionId id, int group, boolean isFull, List<Reservation> reservations, List<KeySnapshot> copies)
            implements TransactionMessage {}

    /** The slots can't be reserved. */
    record Refused(TransactionId id, Refusal reason) implements TransactionMessage {}

    /** The transaction takes effect. The leader of the group must apply these effects and free their slots. */
    record Apply(TransactionId id, int group, List<SlotEffects> effects) implements TransactionMessage {}

    /** A majority has the effects in this group. */
    record Applied(TransactionId id, int group) implements TransactionMessage {}

    /** The transaction has no effect in these slots, now or later. They are free. */
    record Release(TransactionId id, List<Reservation> reservations) implements TransactionMessage {}

    /** The leader of a group asks the leader of the transaction's home what it must do with a reserved slot. */
    record Inquiry(TransactionId id, Reservation reservation) implements TransactionMessage {}
}
