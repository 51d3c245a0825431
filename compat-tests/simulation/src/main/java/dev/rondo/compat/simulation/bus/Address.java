package dev.rondo.compat.simulation.bus;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.bus.GroupChannel;

/**
 * One membership of a channel.
 *
 * @param rank random, like the UUID of JGroups. The lowest one founds a group, and leads after a merge
 */
record Address(long rank, SimulatedGroupChannel channel) implements GroupChannel.Peer {

    /** Whether the channel still has this address. */
    boolean isInUse() {
        return channel.hasAddress(this);
    }

    @Override
    public Identity identity() {
        return channel.identity;
    }

    @Override
    public ClusterVersion supportedVersion() {
        return channel.config.security().versions().newest();
    }
}
