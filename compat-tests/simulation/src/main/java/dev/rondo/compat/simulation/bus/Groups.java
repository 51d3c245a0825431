package dev.rondo.compat.simulation.bus;

import dev.rondo.compat.simulation.kernel.SimulatedProcess;
import dev.rondo.compat.simulation.network.Host;
import dev.rondo.compat.simulation.network.Network;
import dev.rondo.membership.HostPort;
import dev.rondo.membership.bus.GroupChannel;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The bus ports of all hosts. */
public final class Groups {

    private final Network network;
    private final Map<HostPort, SimulatedGroupChannel> open = new LinkedHashMap<>();

    public Groups(Network network) {
        this.network = network;
    }

    /** The channels of one process. They crash with it. */
    public GroupChannel.Factory of(Host host, SimulatedProcess process) {
        return (config, self, receiver) -> {
            SimulatedGroupChannel channel = new SimulatedGroupChannel(this, host, process, config, self, receiver);
            if (open.putIfAbsent(channel.place, channel) != null) {
                throw new IOException("bus port " + config.busPort() + " is already in use");
            }
            process.atDeath(channel::crash);
            return channel;
        };
    }

    Network network() {
        return network;
    }

    @Nullable SimulatedGroupChannel at(HostPort place) {
        return open.get(place);
    }

    List<SimulatedGroupChannel> all() {
        return List.copyOf(open.values());
    }

    void closed(SimulatedGroupChannel channel) {
        open.remove(channel.place, channel);
    }
}
