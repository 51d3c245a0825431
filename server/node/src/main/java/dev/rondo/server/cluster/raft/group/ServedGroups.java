package dev.rondo.server.cluster.raft.group;

import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.server.keyspace.Slot;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The groups that this node leads and serves. Changed by the raft thread, read by all threads. */
public final class ServedGroups {
    private final AtomicReferenceArray<@Nullable LeaderTerm> terms = new AtomicReferenceArray<>(SlotGroups.GROUPS);
    private final AtomicLong fullLogs = new AtomicLong(); // a bit for each group
    private final LongAdder refusals = new LongAdder();
    private final LongAdder endedTerms = new LongAdder();

    /** Sets whether a group's log is too large for further writes. Returns whether that is a change. */
    public boolean markFull(int group, boolean isFull) {
        long bit = 1L << group;
        long before = fullLogs.getAndUpdate(bits -> isFull ? bits | bit : bits & ~bit);
        return ((before & bit) != 0) != isFull;
    }

    /** Whether a request must be refused because the group's log is full. Counts it if so. */
    public boolean refuses(int group) {
        boolean isFull = (fullLogs.get() & (1L << group)) != 0;
        if (isFull) {
            refusals.increment();
        }
        return isFull;
    }

    /** The number of requests that were refused because of a full log. */
    public long refusals() {
        return refusals.sum();
    }

    public void begin(int group, LeaderTerm term) {
        terms.set(group, term);
    }

    /** Notes that this node does not serve a group. */
    public void end(int group) {
        if (terms.getAndSet(group, null) != null) {
            endedTerms.increment();
        }
    }

    /** How often this node has stopped serving a group, after a handover or the loss of its majority. */
    public long endedTerms() {
        return endedTerms.sum();
    }

    /** The present term of a group; null if this node does not serve it. */
    public @Nullable LeaderTerm of(int group) {
        return terms.get(group);
    }

    /** The present term of the slot's group; null if this node does not serve it. */
    public @Nullable LeaderTerm of(Slot slot) {
        return terms.get(SlotGroups.of(slot.index()));
    }

    /** A group that this node serves; -1 if there is none. */
    public int any() {
        for (int group = 0; group < terms.length(); group++) {
            if (terms.get(group) != null) {
                return group;
            }
        }
        return -1;
    }

    /** The size of all changes that no majority has yet. */
    public long waitingBytes() {
        long bytes = 0;
        for (int group = 0; group < terms.length(); group++) {
            LeaderTerm term = terms.get(group);
            bytes += term == null ? 0 : term.waitingBytes();
        }
        return bytes;
    }
}
