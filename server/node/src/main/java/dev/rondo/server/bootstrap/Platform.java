package dev.rondo.server.bootstrap;

import dev.rondo.membership.bus.GroupChannel;
import dev.rondo.membership.security.UserBarrier;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.net.Sockets;

/**
 * All that a node gets from outside, besides its configuration and the files that this names.
 *
 * @param groups connects the node with the others of its cluster
 * @param users keeps other system users out of a cluster without a secret
 */
public record Platform(Sockets sockets, GroupChannel.Factory groups, UserBarrier users) {

    /** The JDK, Netty and JGroups. Only the entry points of the program may ask for it. */
    public static Platform system() {
        return new Platform(Sockets.system(), GroupChannel.jgroups(NodeRuntime.system()), UserBarrier.system());
    }

    public NodeRuntime runtime() {
        return sockets.runtime();
    }
}
