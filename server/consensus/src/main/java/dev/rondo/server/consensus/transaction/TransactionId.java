package dev.rondo.server.consensus.transaction;

/**
 * Identifies an attempt to run a transaction. A Raft term has one leader, so no two nodes can use the same id.
 *
 * @param home the slot whose group decides whether the transaction takes effect
 * @param term the Raft term in which the coordinator leads this group
 * @param number counts the attempts of the coordinator
 */
record TransactionId(int home, long term, long number) {
    @Override
    public String toString() {
        return home + "-" + term + "-" + number;
    }
}
