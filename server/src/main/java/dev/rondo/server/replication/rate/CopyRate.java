package dev.rondo.server.replication.rate;

import java.util.function.LongSupplier;

/** The bytes per second that a node copies to other nodes; 0 = no limit. Confined to the sync thread. */
@FunctionalInterface
public interface CopyRate extends LongSupplier {
    /** Called after the copying thread has slept for {@code tookNs} instead of {@code wantedNs}. */
    default void slept(long wantedNs, long tookNs) {}

    /** Called after the copying thread has needed {@code tookNs} to put {@code bytes} into a stream. */
    default void copied(long bytes, long tookNs) {}

    /** Whether clients leave the node alone at present, so that copies and handovers can't delay anybody. */
    default boolean hasNoClients() {
        return false;
    }
}
