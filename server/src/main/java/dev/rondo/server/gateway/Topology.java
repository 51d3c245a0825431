package dev.rondo.server.gateway;

import dev.rondo.membership.Member;
import dev.rondo.server.net.Endpoint;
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

    /** Sends a pass to another node, over the cluster bus. It may get lost. */
    void send(Member to, byte[] pass);

    /** Where and how this node connects to another one. */
    Endpoint endpointOf(Member member);
}
