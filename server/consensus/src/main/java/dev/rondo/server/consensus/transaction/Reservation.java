package dev.rondo.server.consensus.transaction;

/**
 * A slot that a transaction has reserved.
 *
 * @param change the number of the slot's change that has reserved it. A late message can reserve the slot once more,
 *     for the same transaction. The number tells the two reservations apart, so no effect is applied twice
 */
record Reservation(int slot, long change) {
    /** In place of the number, if all reservations of a slot are meant. */
    static final long ANY = 0;

    /** Whether this reservation is meant by another one, which can stand for all of the slot. */
    boolean isMeantBy(Reservation other) {
        return slot == other.slot && (change == other.change || other.change == ANY);
    }
}
