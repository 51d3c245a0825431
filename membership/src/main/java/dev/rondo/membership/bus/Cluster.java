package dev.rondo.membership.bus;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's part in the cluster. It finds the other nodes, knows which of them can be reached and which own which slots.
 * On one node, the coordinator, it also makes the slot tables.
 *
 * <p>Any thread may call the public methods. One thread, the membership thread, does all the work and makes all calls
 * to the listener. The inbox of this thread keeps only the newest message of each kind, so it cannot grow, however fast
 * the other nodes send.
 *
 * <p><b>How slots change hands.</b> All nodes follow these rules:
 *
 * <ul>
 *   <li>An owner of a slot that has no replica requests one from the primary, and then reports the slot as in sync.
 *   <li>When {@code target[0]} is another member and is in sync, the primary hands the slot over to it on its own. From
 *       then on the new primary reports the slot as its own, and the next table says so.
 *   <li>A table may be older than a handover. An old primary does not take the slot back because a table still names
 *       it, as long as the table contains the new primary in the same incarnation. A handover carries the epoch of the
 *       table that caused it. For that slot, the new primary ignores older tables that arrive later.
 *   <li>A node may delete a slot when it is no longer among the owners, and has no place in it.
 * </ul>
 */
public final class Cluster implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);

    private final Membership membership;
    private final Bus bus;

    private Cluster(Membership membership) {
        this.membership = membership;
        this.bus = membership.bus();
    }

    /**
     * Joins the cluster, or founds one if no seed answers. Returns when the node is on the bus. The listener gets the
     * first table soon after that.
     *
     * @param knownTable the last table kept on disk, or {@link SlotTable#NONE}. The node does not serve slots by this
     *     table. After a restart of the whole cluster, it keeps slots from starting empty while the nodes with their
     *     data are still down
     * @throws IOException if the node cannot take part (a port in use, a foreign address); its message is one plain
     *     sentence
     */
    public static Cluster start(
            NodeRuntime runtime,
            GroupChannel.Factory channels,
            BusConfig config,
            Member self,
            SlotTable knownTable,
            ClusterListener listener)
            throws IOException {
        return new Cluster(new Membership(runtime, channels, config, self, knownTable, listener));
    }

    // ---- state -----------------------------------------------------------------------------------------------------

    /** The newest table; {@link SlotTable#NONE} before the first. One volatile read. */
    public SlotTable table() {
        return membership.table();
    }

    /** The members that can be reached now, including this one, sorted by id. */
    public List<Member> reachable() {
        return membership.reachable();
    }

    /** Whether this node is the coordinator now. */
    public boolean isCoordinator() {
        return membership.coordinates();
    }

    /** The coordinator; null before the first view. */
    public @Nullable NodeId coordinator() {
        return membership.leader();
    }

    /** Whether a node is in the view. This can be true a moment before {@link #reachable} has it. */
    public boolean isInView(NodeId node) {
        return bus.identityOf(node) != null;
    }

    /** The address at which the bus reaches a node; null if the node is not in the view. Never blocks. */
    public @Nullable InetSocketAddress busAddress(NodeId node) {
        return bus.socketAddress(node);
    }

    /** The newest version that a node's release supports; null if the node is not in the view. Never blocks. */
    public @Nullable ClusterVersion supportedVersion(NodeId node) {
        return bus.supportedVersion(node);
    }

    /** What this node would report now. The membership thread completes the result, unless it is stuck or closed. */
    public CompletableFuture<SlotReport> report() {
        return membership.freshReport();
    }

    /** The traffic with each other member in the view. */
    public Map<NodeId, LinkStats> links() {
        return bus.links();
    }

    /** Number of bus connections that were refused: another protocol version, cluster name or secret, or bad bytes. */
    public long refusedCalls() {
        return bus.channel().refusedCalls();
    }

    // ---- actions ---------------------------------------------------------------------------------------------------

    /**
     * Notes that the slots held by this node have changed. The next report covers all changes until then. It is sent
     * within 100 ms.
     */
    public void inventoryChanged() {
        membership.inventoryChanged();
    }

    /** As {@link #inventoryChanged}, but the report may follow the last one closely. */
    public void reportSoon() {
        membership.reportSoon();
    }

    /**
     * Removes a member that is away with the next table.
     *
     * @return false if the member is not away
     */
    public boolean dismiss(NodeId node) {
        return !membership.isClosed() && !isInView(node) && membership.dismiss(node);
    }

    /** Puts a directive's value into the next slot tables, unless a later version is known. */
    public void change(String name, ClusterSettings.Value value) {
        membership.change(name, value);
    }

    /** Raises the version of the cluster with the next table. Members that don't support it are refused then. */
    public void raiseVersion(ClusterVersion version) {
        membership.raiseVersion(version);
        membership.reportSoon();
    }

    /** Announces a new zone and weight. The slots are divided anew if one of them has changed. */
    public void setZoneAndWeight(String zone, int weight) {
        membership.setZoneAndWeight(zone, weight);
    }

    /** Announces that this node is up, unfit, stopping or leaving. Only {@link #stay} takes the last two back. */
    public void setState(MemberState state) {
        if (state == MemberState.AWAY || state == MemberState.GONE) {
            throw new IllegalArgumentException("only other nodes can find a node " + state);
        }
        membership.setState(state);
    }

    /** Takes back the announcement that this node stops or leaves. */
    public void stay() {
        membership.stay();
    }

    /**
     * Breaks the link to a member on purpose, on this side. Packets in the cut directions are lost silently until the
     * link is healed, even if the other node restarts. Replaces an earlier cut of this link.
     *
     * @throws IllegalArgumentException if the member is this node, or its address cannot be resolved
     */
    public void breakLink(Member other, LinkCut cut) {
        if (other.id().equals(membership.identity().id())) {
            throw new IllegalArgumentException("a node has no link to itself");
        }
        try {
            bus.channel().breakLink(other, cut);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("the address of " + other.host() + " is unknown", e);
        }
        LOG.warn("the link to node {} at {} is broken on purpose: {}", other.id(), other.address(), cut);
    }

    /** Heals a link that this node has broken; returns false if the link was not broken. */
    public boolean healLink(NodeId node) {
        boolean healed = bus.channel().healLink(node);
        if (healed) {
            LOG.info("the link to node {} is healed", node);
        }
        return healed;
    }

    /** The links that this node has broken. Each key describes the member at the time of the cut. */
    public Map<Member, LinkCut> brokenLinks() {
        return bus.channel().brokenLinks();
    }

    /**
     * Notes that this node stood still for so long that the other nodes may have excluded it. The node asks them, and
     * then calls {@link ClusterListener#membershipConfirmed}. Repeated calls are cheap until then.
     */
    public void checkMembership() {
        membership.checkMembership();
    }

    /**
     * Tells the other nodes whether this node's threads make progress. The message can get lost, so one thread must
     * call this regularly. Never blocks, and does not need the membership thread.
     */
    public void announce(NodeCondition condition) {
        membership.announce(condition);
    }

    /** The other members that are {@link NodeCondition#WORKING}. Does not need the membership thread. */
    public Set<NodeId> workingPeers() {
        return bus.workingPeers();
    }

    /** Runs a task on the membership thread soon. */
    public void execute(Runnable task) {
        membership.execute(task);
    }

    /** Makes the coordinator plan again with the slots that this node holds. */
    public void replan() {
        inventoryChanged();
    }

    /** Notifies the other nodes and stops. They react at once. */
    @Override
    public void close() {
        membership.close();
    }

    GroupChannel channel() {
        return bus.channel();
    }

    /** Stops without notifying the other nodes, as a crash of the process would. */
    public void crash() {
        membership.crash();
    }
}
