package dev.rondo.server.state;

import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * This node's copy of the cluster's state, in memory. Thread-safe. Whoever changes users or settings holds this
 * object's monitor, so that they always match the document. Nobody waits for a disk or a node while holding it.
 */
public final class StateStore {
    /** A document, and its number among those of this process. */
    public record Revision(long number, StateDocument document) {}

    private final LongSupplier nowMs;
    private volatile Revision current = new Revision(1, StateDocument.EMPTY);

    public StateStore(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    public Revision revision() {
        return current;
    }

    public StateDocument document() {
        return current.document;
    }

    /** The version for a change that is made now. */
    public long nextVersion(StateKind kind) {
        return document().nextVersion(kind, nowMs.getAsLong());
    }

    /** The version for a first value from the configuration. It loses against every change, and older first values. */
    public long initialVersion() {
        return -nowMs.getAsLong();
    }

    /** See {@link StateDocument#with}. */
    public StateChange put(StateKind kind, Map<String, StateEntry> entries) {
        return update(document -> document.with(kind, entries));
    }

    public synchronized StateChange update(UnaryOperator<StateDocument> change) {
        StateDocument before = document();
        StateDocument after = change.apply(before);
        if (!after.equals(before)) {
            current = new Revision(current.number + 1, after);
        }
        return new StateChange(before, after);
    }
}
