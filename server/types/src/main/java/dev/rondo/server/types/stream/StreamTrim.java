package dev.rondo.server.types.stream;

import org.jspecify.annotations.Nullable;

/**
 * How to remove the oldest entries of a stream: down to a number of entries, or up to an id. Immutable.
 *
 * @param maxEntries maximum number of entries to keep; ignored if there is an id
 * @param minId lowest id to keep; null if the number decides
 * @param wholeNodes whether only whole nodes are removed, so that more entries may stay
 * @param limit maximum number of entries to remove, in whole nodes; 0 = no limit
 */
public record StreamTrim(long maxEntries, @Nullable StreamId minId, boolean wholeNodes, long limit) {
    /** Whether a stream of this length needs no trimming by number. */
    boolean isShortEnough(long length) {
        return minId == null && length <= maxEntries;
    }

    /** Whether the whole first node is removed from a stream of this length. */
    boolean takesWhole(StreamNode node, long length) {
        return minId == null ? length - node.live() >= maxEntries : node.compare(node.last(), minId) < 0;
    }

    /**
     * The first entry to keep in the first node of a stream of this length; {@link StreamNode#NONE} if there is none.
     */
    int end(StreamNode node, long length) {
        long left = length;
        int at = node.first();
        while (at != StreamNode.NONE && (minId == null ? left > maxEntries : node.compare(at, minId) < 0)) {
            left -= node.isDeleted(at) ? 0 : 1;
            at = node.next(at);
        }
        return at;
    }
}
