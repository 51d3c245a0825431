package dev.rondo.compat.clients.changes;

import java.util.List;
import java.util.stream.Stream;

/** A cluster with three primaries that goes through each {@link Change}, in their order. */
interface ChangingCluster extends AutoCloseable {
    /** The outcome that the manual names for this kind of cluster. */
    Outcome documented(Row row, Change change);

    /** Whether an outcome agrees with the manual. */
    boolean agrees(Row row, Change change, Outcome outcome);

    /** Whether any outcome could disagree with the manual. Otherwise the client would only cost time. */
    default boolean canDisagree(Row row, Change change) {
        return Stream.of(Outcome.values())
                .filter(outcome -> outcome != Outcome.INCOMPLETE || !row.onlyListens())
                .anyMatch(outcome -> !agrees(row, change, outcome));
    }

    /** Whether a crash can lose the last writes. */
    boolean isAsynchronous();

    /** The ports of the running nodes. */
    List<Integer> ports();

    /** Stops a primary in order. */
    void stopNode();

    /** Starts that node again, and waits until the cluster has settled. */
    void startNode();

    /** Adds a primary, and waits until it has its share of the slots. */
    void addNode();

    /** Moves all slots of a primary to the others, and stops it for good. */
    void removeNode();

    /** Kills a primary, and waits until other nodes serve its slots. */
    void killNode();

    @Override
    void close();
}
