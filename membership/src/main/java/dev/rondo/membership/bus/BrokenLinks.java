package dev.rondo.membership.bus;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jgroups.Address;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * The links of this node that are broken on purpose. Packets on a broken link are dropped silently at the sockets,
 * below every protocol, as in a network that loses packets. This affects data, heartbeats, discovery and merging.
 *
 * <p>Packets are matched by the bus address of the other node, so a cut survives restarts of that node. Thread-safe.
 * {@link #dropsFrom} and {@link #dropsTo} run for every packet, so they cost one volatile read while no link is broken.
 */
final class BrokenLinks {

    private record Broken(Member member, IpAddress address, LinkCut cut) {}

    private final Map<NodeId, Broken> links = new HashMap<>();
    private volatile Set<IpAddress> incoming = Set.of();
    private volatile Set<IpAddress> outgoing = Set.of();

    /** Cuts the link to a node. Replaces an earlier cut of this link. */
    synchronized void cut(Member member, IpAddress address, LinkCut cut) {
        links.put(member.id(), new Broken(member, address, cut));
        publish();
    }

    /** Heals one link; false when it was not broken. */
    synchronized boolean heal(NodeId node) {
        boolean healed = links.remove(node) != null;
        publish();
        return healed;
    }

    /** The cuts by member. Each key describes the member at the time of the cut. */
    synchronized Map<Member, LinkCut> cuts() {
        Map<Member, LinkCut> cuts = new HashMap<>();
        links.values().forEach(link -> cuts.put(link.member, link.cut));
        return cuts;
    }

    private void publish() {
        Set<IpAddress> in = new HashSet<>();
        Set<IpAddress> out = new HashSet<>();
        for (Broken link : links.values()) {
            if (link.cut.cutsIncoming()) {
                in.add(link.address);
            }
            if (link.cut.cutsOutgoing()) {
                out.add(link.address);
            }
        }
        incoming = in;
        outgoing = out;
    }

    /** Whether to drop packets from this bus address. */
    boolean dropsFrom(@Nullable Address sender) {
        Set<IpAddress> dropped = incoming;
        return !dropped.isEmpty() && sender instanceof IpAddress address && dropped.contains(address);
    }

    /** Whether to drop packets to this bus address. */
    boolean dropsTo(@Nullable Address receiver) {
        Set<IpAddress> dropped = outgoing;
        return !dropped.isEmpty() && receiver instanceof IpAddress address && dropped.contains(address);
    }
}
