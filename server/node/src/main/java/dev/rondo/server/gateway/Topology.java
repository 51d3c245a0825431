package dev.rondo.server.gateway;

import dev.rondo.membership.Member;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.transport.Transport;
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

    Transport transport();

    /** Opens authenticated channels to a node, which can be this one. */
    ChannelOpener transportTo(Member member);
}
