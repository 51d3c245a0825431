package dev.rondo.server.replication.stream;

/** Runs the endless loops of replication. A test can run them step by step, in any order. */
@FunctionalInterface
public interface Loops {
    /** One endless loop. One thread calls all its methods. */
    interface Loop {
        /** Does a piece of work. Returns false if there was none. */
        boolean step();

        /** Waits until there may be work, for a limited time. */
        void await();

        boolean isOver();
    }

    /** Starts a loop. The returned action wakes the loop from {@link Loop#await}. */
    Runnable start(String name, Loop loop);
}
