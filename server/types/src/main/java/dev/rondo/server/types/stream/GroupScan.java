package dev.rondo.server.types.stream;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Applies a {@link DeletePolicy} to the entries of one trim, in ascending order. It merges the pending entries of all
 * groups. Asking each group for each entry would take hours on a long stream with many groups.
 */
final class GroupScan {
    /** The lowest pending id of a group that the scan has not passed. */
    private record Head(StreamId id, StreamGroup group) {}

    private final DeletePolicy policy;
    private final Queue<Head> heads = new PriorityQueue<>(Comparator.comparing(Head::id));
    private StreamId lastReadByAll = StreamId.MAX;

    GroupScan(DeletePolicy policy, Collection<StreamGroup> groups) {
        this.policy = policy;
        for (StreamGroup group : policy == DeletePolicy.KEEPREF ? List.<StreamGroup>of() : groups) {
            seek(group, StreamId.MIN);
            if (group.lastId().isBefore(lastReadByAll)) {
                lastReadByAll = group.lastId();
            }
        }
    }

    /** Whether this entry and all later ones must stay. */
    boolean keepsAllFrom(StreamId id) {
        return policy == DeletePolicy.ACKED && id.isAfter(lastReadByAll);
    }

    /** Returns whether the entry may be removed. With DELREF, it is no longer pending then. */
    boolean release(StreamId id) {
        while (!heads.isEmpty() && !heads.element().id.isAfter(id)) {
            if (policy == DeletePolicy.ACKED && heads.element().id.equals(id)) {
                return false;
            }
            StreamGroup group = heads.remove().group;
            if (policy == DeletePolicy.DELREF) {
                group.acknowledge(id);
            }
            seek(group, id);
        }
        return !keepsAllFrom(id);
    }

    private void seek(StreamGroup group, StreamId from) {
        group.pending().forEach(from, entry -> {
            heads.add(new Head(entry.id(), group));
            return false;
        });
    }
}
