package dev.rondo.raft.core;

import org.jspecify.annotations.Nullable;

/**
 * The identity of a member of a group. It stands for a node <em>with its disk</em>.
 *
 * <p>Raft counts on members that remember their votes and entries. A node that lost its disk remembers nothing, so it
 * must not count as the member that it was. The rule: the node draws a new incarnation whenever it starts with an empty
 * disk, and stores it before it sends anything. The new identity is not in any list of members. So nobody counts its
 * votes and acknowledgements until the group has added it again, as a learner with an empty log. The group should also
 * remove the old identity.
 *
 * <p>The same is true for a node that leaves a single group, because it deletes its log. For this group, it takes the
 * next incarnation.
 *
 * @param node the node, the same for all its incarnations
 * @param incarnation a random number from when the disk was empty
 */
public record MemberId(long node, long incarnation) {

    /** The node's identity in a group that it has left some times since its disk was empty. */
    public MemberId after(int departures) {
        return new MemberId(node, incarnation + departures);
    }

    /** Runs for each message. The generated method is slow until the optimizing compiler has reached it. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MemberId id && node == id.node && incarnation == id.incarnation;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(node) + Long.hashCode(incarnation);
    }

    @Override
    public String toString() {
        return node + "." + incarnation;
    }
}
