package dev.rondo.server.consensus.placement;

import dev.rondo.server.memory.MemoryPolicy;

/**
 * What the {@link GroupPlanner} must know of a node.
 *
 * @param weight its share of the groups, relative to other nodes; 0 if it should have none
 * @param capacityBytes the size of all groups that fit below its memory watermark
 * @param isCache whether it evicts keys to make room for a missing replica
 */
public record NodeProfile(String zone, int weight, long capacityBytes, boolean isCache) {
    /** Stands for a node that was never heard. */
    public static final NodeProfile UNKNOWN = new NodeProfile("", 1, 0, false);

    /** The size of all groups when writes have filled the node. */
    long fullBytes() {
        return MemoryPolicy.fullBytesAt(capacityBytes);
    }
}
