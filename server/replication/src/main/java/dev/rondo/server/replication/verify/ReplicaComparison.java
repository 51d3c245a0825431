package dev.rondo.server.replication.verify;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds replicas of slots that differ from their primary. A replica that has applied as many effects as its primary
 * must have the same entries, whatever is written meanwhile. The input is the reply of each node to {@code RONDO
 * DIGEST}. Used once, by one thread.
 */
public final class ReplicaComparison {
    private static final int SLOTS = 16384;
    /** The sequence number of a slot that changed while its digest was computed. */
    private static final long UNSETTLED = -1;

    private static final long NOT_SERVED = -2;

    /** The slots that a node serves: the number of effects that each has seen, and a digest of its entries. */
    private static final class Served {
        final long[] sequences = new long[SLOTS];
        final long[] digests = new long[SLOTS];

        Served() {
            Arrays.fill(sequences, NOT_SERVED);
        }
    }

    /** Replicas of consecutive slots with the same numbers. */
    private record ReplicaRange(String node, String primary, int first, int last, long sequence, long digest) {}

    /** A replica with other entries than its primary. Both nodes are given by id. */
    public record Difference(int slot, String primary, String replica) {}

    private final Map<String, Served> served = new HashMap<>();
    private final List<ReplicaRange> copies = new ArrayList<>();
    private final List<Difference> differences = new ArrayList<>();
    private final BitSet undecided = new BitSet();
    private int equal;

    /**
     * Adds the replicas that a node has of the slots of one primary.
     *
     * @param primary the id of the node that serves the slots; empty if the replicas are incomplete or follow no
     *     primary
     * @param runs four numbers for each run of consecutive slots: the first slot, the last slot, the number of effects
     *     that each has seen (-1 if they changed while the digest was computed), and a digest of the entries
     */
    public void add(String node, String primary, long... runs) {
        for (int i = 0; i < runs.length; i += 4) {
            int first = (int) runs[i];
            int last = (int) runs[i + 1];
            if (node.equals(primary)) {
                Served own = served.computeIfAbsent(node, id -> new Served());
                Arrays.fill(own.sequences, first, last + 1, runs[i + 2]);
                Arrays.fill(own.digests, first, last + 1, runs[i + 3]);
            } else {
                copies.add(new ReplicaRange(node, primary, first, last, runs[i + 2], runs[i + 3]));
            }
        }
    }

    /** Compares the replicas that were added. */
    public ReplicaComparison compare() {
        for (ReplicaRange each : copies) {
            Served original = served.get(each.primary);
            if (each.primary.isEmpty()) {
                undecided.set(each.first, each.last + 1);
            } else if (original != null) {
                for (int slot = each.first; slot <= each.last; slot++) {
                    compare(slot, original, each);
                }
            }
        }
        return this;
    }

    private void compare(int slot, Served original, ReplicaRange copy) {
        if (original.sequences[slot] != copy.sequence || copy.sequence == UNSETTLED) {
            undecided.set(slot);
        } else if (original.digests[slot] == copy.digest) {
            equal++;
        } else {
            differences.add(new Difference(slot, copy.primary, copy.node));
        }
    }

    /** The replicas that differ from their primary. */
    public List<Difference> differences() {
        return differences;
    }

    /** The number of replicas that are equal to their primary. */
    public int equal() {
        return equal;
    }

    /** The slots with a replica that is incomplete, or that changed during the comparison. */
    public BitSet undecided() {
        return undecided;
    }
}
