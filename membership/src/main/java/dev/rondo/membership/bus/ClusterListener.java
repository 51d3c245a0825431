package dev.rondo.membership.bus;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.placement.report.MemoryReport;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.List;
import java.util.Set;

/**
 * Callbacks from {@link Cluster} to its node.
 *
 * <p>The membership thread calls all methods, one at a time. They may take locks for a short time, but
 * must not wait for the network, because failover waits for them.
 */
public interface ClusterListener {

    /**
     * The slots that this node serves now, and those that it has complete replicas of. Called only after
     * {@link #tableChanged} has returned for the newest table. The result must include what that table gave this node,
     * such as promotions and slots that start empty.
     */
    SlotInventory slotInventory();

    /** How full this node is. Called for each report, after {@link #slotInventory}. */
    default MemoryReport memory() {
        return MemoryReport.UNKNOWN;
    }

    /**
     * Called when there is a newer table. When this method returns, the node follows {@code next}, and
     * {@link #slotInventory} reflects it.
     *
     * @param previous the table before; {@link SlotTable#NONE} at first
     * @param next the table with the higher epoch, already returned by {@link Cluster#table()}
     */
    void tableChanged(SlotTable previous, SlotTable next);

    /** Called when the set of reachable members changes. The list includes this node and is sorted by id. */
    void viewChanged(List<Member> reachable);

    /**
     * Called when the set of members with closed sockets changes. {@link #viewChanged} still counts them as reachable.
     * It soon follows without them, unless they answer. The set is empty when no such member is left.
     */
    void suspected(Set<Identity> members);

    /**
     * Called when the cluster refuses this node. The node gets no slots and should stop.
     *
     * @param sentence the reason, in one plain sentence for the user
     */
    void refused(String sentence);

    /**
     * Called when other nodes say that they have excluded this node. Until {@link #membershipConfirmed}, it should not
     * act as a member. Also called by the thread that announces {@link NodeCondition#WITHDRAWN}, so it must not block.
     */
    void mayBeExcluded();

    /**
     * Called when the check whether this node was excluded has ended. The node follows its newest table again. If there
     * was a newer table, {@link #tableChanged} was called first.
     *
     * @param trueAtNs the time, by {@link System#nanoTime}, at which this was true
     */
    void membershipConfirmed(long trueAtNs);
}
