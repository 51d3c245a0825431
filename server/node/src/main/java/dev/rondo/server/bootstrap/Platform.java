package dev.rondo.server.bootstrap;

import dev.rondo.membership.bus.GroupChannel;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.net.Sockets;

/**
 * All that a node gets from outside, besides its configuration and the files that this names.
 *
 * @param groups connects the node with the others of its cluster
 */
public record Platform(Sockets sockets, GroupChannel.Factory groups) {

    /** The JDK, Netty and JGroups. Only the entry points of the program may ask for it. */
    public static Platform system() {
        return new Platform(Sockets.system(), GroupChannel.jgroups(NodeRuntime.system()));
    }

    public NodeRuntime runtime() {
        return sockets.runtime();
    }
}
