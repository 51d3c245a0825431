package dev.rondo.server.replication.verify;

import dev.rondo.membership.NodeId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The digest of one node's replica of a slot. Two replicas with the same primary and the same sequence must have the
 * same digest.
 *
 * @param primary the node itself if it serves the slot, or the node that it follows; null if the replica is incomplete
 *     or follows no node
 * @param sequence the number of the last effect in the replica; {@link #UNSETTLED} if the slot changed meanwhile
 */
public record ReplicaDigest(int slot, @Nullable NodeId primary, long sequence, long digest) {
    public static final long UNSETTLED = -1;

    /** Whether the other digest belongs to the next slot and is otherwise equal. This is common for empty slots. */
    public boolean isFollowedBy(ReplicaDigest other) {
        return other.slot == slot + 1
                && other.sequence == sequence
                && other.digest == digest
                && Objects.equals(other.primary, primary);
    }

    /** One entry of a slot. The digest covers its key, version, expiry and value. */
    public record OfEntry(byte[] key, long version, long expireAtMs, long digest) {}
}
