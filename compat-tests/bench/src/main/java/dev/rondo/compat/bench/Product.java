package dev.rondo.compat.bench;

/** A program that is measured: a build of Rondo, or what a user would run instead. */
sealed interface Product permits RondoBuild, Peer, Etcd {
    String name();

    /**
     * Starts it with the copies and the durability of a form, and waits until all copies are ready. It gets no tuning,
     * and takes no snapshots.
     *
     * @param memoryBytes the memory for one copy of all keys
     */
    Target start(Form form, long memoryBytes);

    default boolean takes(Trial trial) {
        return true;
    }

    /** The way to a started target for these clients. */
    default Target wayFor(Clients clients, Target target) {
        return target;
    }
}
