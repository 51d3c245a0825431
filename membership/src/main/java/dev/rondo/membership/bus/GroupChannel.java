package dev.rondo.membership.bus;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a node needs of JGroups: views, which come from discovery, failure detection and merging, and messages. The
 * simulator replaces it. Thread-safe.
 */
public interface GroupChannel extends AutoCloseable {

    /** Makes channels. */
    @FunctionalInterface
    interface Factory {

        /**
         * Returns a channel that is not connected yet.
         *
         * @throws IOException if this fails; its message is one plain sentence
         */
        GroupChannel open(BusConfig config, Identity self, Receiver receiver) throws IOException;
    }

    /**
     * The address of a node in the group. A node that joins anew has another one. Equal addresses are equal objects.
     */
    interface Peer {

        Identity identity();

        /** The newest version that the node supports. */
        ClusterVersion supportedVersion();
    }

    /** Gets the events of a channel, on any thread. The methods must return soon. */
    interface Receiver {

        /**
         * Called for each new view.
         *
         * @param id grows with every view
         * @param members in the order in which they have joined
         * @param awaited number of nodes that are known to be starting and have not joined yet
         */
        void viewChanged(long id, List<Peer> members, int awaited);

        /** Called for each message. Throws if it is damaged. */
        void received(Peer from, ControlMessage message) throws IOException;

        /** Called when the sockets of a member have closed, or when such a member has {@code answered} after all. */
        void socketsClosed(Identity member, boolean answered);
    }

    /** The channels of real nodes. */
    static Factory jgroups(NodeRuntime runtime) {
        return (config, self, receiver) -> new JGroupsChannel(runtime, config, self, receiver);
    }

    /**
     * Joins the other nodes, or founds a group if none answers. Returns after the first view.
     *
     * @throws IOException if this fails; its message is one plain sentence. The channel is closed then
     */
    void connect() throws IOException;

    /** Leaves, and joins again under a new address. This discards all state of connections, and takes seconds. */
    void rejoin() throws IOException;

    /**
     * Sends a message without waiting. Messages can overtake one another, and a later one of the same kind can replace
     * one that still waits.
     *
     * @param isReliable whether the message is repeated for as long as the receiver is a member
     */
    void post(Peer to, ControlMessage message, boolean isReliable);

    /** Where the node listens; null if that is unknown. Never blocks. */
    @Nullable InetSocketAddress socketAddress(Peer peer);

    /**
     * Drops the packets of a link from now on. Replaces an earlier cut.
     *
     * @throws UnknownHostException if the member's host has no address
     */
    void breakLink(Member other, LinkCut cut) throws UnknownHostException;

    /** Returns false if the link was not broken. */
    boolean healLink(NodeId other);

    /** Each key describes the member at the time of the cut. */
    Map<Member, LinkCut> brokenLinks();

    /** Number of connections that were refused. */
    long refusedCalls();

    /** Describes the state of the protocols, for the log. */
    String state();

    /** Closes all sockets without notifying the other nodes, as a crash of the process would. */
    void crash();

    /** Leaves the group. */
    @Override
    void close();
}
