package dev.rondo.server.cluster;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.bus.ClusterListener;
import java.util.List;
import java.util.Set;

/** Gets the events of the membership that {@link ClusterService} passes on. No method may wait for the network. */
public interface MembershipListener {

    /** Called once, when this node has its place in the cluster. */
    default void joined() {}

    /** Called when a table with other members has taken effect. */
    default void membersChanged() {}

    /** Called when a table of the coordinator is about to take effect. */
    default void beforeServing() {}

    /** See {@link ClusterListener#viewChanged}. */
    default void viewChanged(List<Member> reachable) {}

    /** See {@link ClusterListener#suspected}. */
    default void suspected(Set<Identity> members) {}

    /** See {@link ClusterListener#mayBeExcluded}. */
    default void mayBeExcluded() {}

    /** See {@link ClusterListener#membershipConfirmed}. */
    default void membershipConfirmed(long trueAtNs) {}
}
