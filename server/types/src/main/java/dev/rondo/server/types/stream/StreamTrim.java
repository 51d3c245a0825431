package dev.rondo.server.types.stream;

import org.jspecify.annotations.Nullable;

/**
 * How to remove the oldest entries of a stream: down to a number of entries, or up to an id. Immutable.
 *
 * @param maxEntries maximum number of entries to keep; ignored if there is an id
 * @param minId lowest id to keep; null if the number decides
 * @param wholeNodes whether only whole nodes are removed, so that more entries may stay; only for KEEPREF
 * @param limit maximum number of entries to remove, in whole nodes; 0 = no limit
 */
public record StreamTrim(
        long maxEntries, @Nullable StreamId minId, boolean wholeNodes, long limit, DeletePolicy policy) {
    /**
     * What a trim has done.
     *
     * @param end the lowest id that the trim has not reached; null if it has passed the highest possible id
     */
    public record Result(long removed, @Nullable StreamId end) {}

    /** A trim that repeats the result on a replica, where nodes can have other boundaries; null if none is needed. */
    @Nullable StreamTrim repeating(Result result) {
        return result.removed == 0 ? null : new StreamTrim(0, result.end, false, 0, policy);
    }

    /** Whether a stream of this length needs no trimming by number. */
    boolean isShortEnough(long length) {
        return minId == null && length <= maxEntries;
    }

    /** Whether the trim reaches all entries of a node, in a stream of this length. */
    boolean takesWhole(StreamNode node, long length) {
        return minId == null ? length - node.live() >= maxEntries : node.compare(node.last(), minId) < 0;
    }

    /** Whether the trim reaches this entry, in a stream of this length. */
    boolean takes(StreamNode node, int at, long length) {
        return minId == null ? length > maxEntries : node.compare(at, minId) < 0;
    }
}
