package dev.rondo.server.consensus.transaction;

import dev.rondo.server.commit.SlotTransactions.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One attempt of the {@link TransactionCoordinator} to run a request. Confined to the thread of the transactions. */
final class Attempt {
    enum Phase {
        /** The leaders reserve the slots. */
        RESERVING,
        /** The request runs on the copies. */
        RUNNING,
        /** The decision is noted in the home. Perhaps a majority has the note. */
        DECIDING
    }

    final TransactionId id;
    final Work work;
    final boolean waitsForSlots; // waits for slots, and reserves one group after the other
    final long sinceNs; // when the first attempt began
    final Map<Integer, List<byte[]>> missing = new TreeMap<>(); // keys by group
    final List<Reservation> reservations = new ArrayList<>();
    final List<KeySnapshot> copies = new ArrayList<>();
    long copiedBytes;
    boolean isFull; // a leader has no memory for more
    Phase phase = Phase.RESERVING;
    RetryBackoff asked = new RetryBackoff();

    Attempt(TransactionId id, Work work, boolean waitsForSlots, long sinceNs) {
        this.id = id;
        this.work = work;
        this.waitsForSlots = waitsForSlots;
        this.sinceNs = sinceNs;
    }

    /** Adds what a leader has reserved. Returns the bytes of its copies. */
    long add(TransactionMessage.Reserved answer) {
        long bytes = answer.copies().stream().mapToLong(KeySnapshot::sizeBytes).sum();
        reservations.addAll(answer.reservations());
        copies.addAll(answer.copies());
        isFull |= answer.isFull();
        copiedBytes += bytes;
        return bytes;
    }
}
