package dev.rondo.server.commit;

import dev.rondo.server.keyspace.Slot;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The effects of one command or transaction until they are committed. In a cluster, each slot has its own {@link
 * Effects}, because each slot has its own replicas and its own order. A server without a cluster keeps all effects
 * together, in the order of the changes, under the slot that was changed first. Reused; confined to one thread, filled
 * and read under the locks of the slots concerned.
 */
public final class Changes {
    private final boolean cluster;
    private final Effects first = new Effects();
    private Map<Slot, Effects> others = new LinkedHashMap<>(); // rarely used: most commands change one slot

    public Changes(boolean cluster) {
        this.cluster = cluster;
    }

    /** Whether nothing was changed. */
    public boolean isEmpty() {
        return !first.hasBegun();
    }

    /** Returns the object that collects the effects on a (locked) slot. */
    public Effects of(Slot slot) {
        if (first.isOf(slot)) {
            return first;
        }
        if (!first.hasBegun()) {
            first.begin(slot);
            return first;
        }
        return cluster ? others.computeIfAbsent(slot, Changes::begin) : first;
    }

    private static Effects begin(Slot slot) {
        Effects effects = new Effects();
        effects.begin(slot);
        return effects;
    }

    /**
     * The version for a write to the (locked) slot. In a cluster, all writes of one command or transaction to a slot
     * share one version.
     */
    public long stamp(Slot slot, long nowMs) {
        Effects effects = of(slot);
        effects.noteWrite();
        if (!cluster) {
            return slot.position().nextVersion(nowMs);
        }
        if (effects.stamp() == 0) {
            effects.stamp(slot.position().nextVersion(nowMs));
        }
        return effects.stamp();
    }

    /**
     * Marks all effects as incomplete, because a fault has aborted a command. Nobody knows what the command did to the
     * changed slots.
     *
     * @param command see {@link Effects#abortedCommand}
     */
    public void incomplete(byte @Nullable [][] command) {
        if (!isEmpty()) {
            first.incomplete(command);
        }
        others.values().forEach(effects -> effects.incomplete(command));
    }

    /** Passes all effects to the commit path, slot by slot, and starts again without effects. */
    public void commit(CommitPath path, long nowMs) {
        commit(first, path, nowMs);
        if (!others.isEmpty()) {
            others.values().forEach(effects -> commit(effects, path, nowMs));
        }
        clear();
    }

    private static void commit(Effects effects, CommitPath path, long nowMs) {
        assert !effects.hasWrite() || !effects.isEmpty() || effects.isIncomplete() : "a write without an effect";
        if (!effects.isEmpty() || effects.isIncomplete()) {
            path.commit(effects, nowMs);
        }
    }

    public void clear() {
        if (!isEmpty()) {
            first.clear();
            if (!others.isEmpty()) {
                others = new LinkedHashMap<>(); // a map never shrinks, so clear() would stay slow after a flush
            }
        }
    }
}
