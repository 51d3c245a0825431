package dev.rondo.server.gateway;

import dev.rondo.membership.Member;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.transport.Transport;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The cluster as a gateway sees it. Thread-safe; never waits. */
public interface Topology {
    /** This node. */
    Member self();

    /** The node that serves a slot or is about to; null if nobody does. */
    @Nullable Member ownerOf(int slot);

    /** The nodes that this one reaches, itself included. */
    List<Member> members();

    /** All members, also those that are down or cut off. */
    Collection<Member> knownMembers();

    /** Called when a client acts on what it knows of the nodes. Slots that leave this node count from then on. */
    void noteClient();

    /** Whether slots have left this node for which clients may still ask it. */
    boolean hasFormerSlots();

    /** Whether this is such a slot, and this node has no copy of it. */
    boolean isFormerWithoutCopy(int slot);

    /** Those slots and the ones that this node serves, as a new set. */
    BitSet servedAndFormerSlots();

    /** Whether a slot has no node. Always false if each node must answer only for the slots that it serves. */
    boolean lacksSlots();

    Transport transport();

    /** Opens authenticated channels to a node, which can be this one. */
    ChannelOpener transportTo(Member member);
}
