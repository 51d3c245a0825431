package dev.rondo.compat.simulation.network;

import dev.rondo.compat.simulation.kernel.Scheduler;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The hosts of a simulation, and the state of the links between them. */
public final class Network {

    private static final long MIN_LATENCY_NS = 30_000;
    private static final int HOSTS_PER_SUBNET = 250;

    private final Scheduler scheduler;
    private final long maxLatencyNs;
    private final int bufferBytes;
    private final Map<String, Host> hosts = new LinkedHashMap<>();
    private long channels;

    /**
     * @param maxLatencyNs the longest way of a packet over a sound link
     * @param bufferBytes how much a connection takes that its receiver has not read
     */
    public Network(Scheduler scheduler, long maxLatencyNs, int bufferBytes) {
        this.scheduler = scheduler;
        this.maxLatencyNs = maxLatencyNs;
        this.bufferBytes = bufferBytes;
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    int bufferBytes() {
        return bufferBytes;
    }

    long nextChannelId() {
        return channels++;
    }

    /** Adds a host. Its address is one of loopback, so that nodes need no secrets, but no real socket ever has it. */
    public Host newHost(int number) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(
                "127.1." + number / HOSTS_PER_SUBNET + "." + number % HOSTS_PER_SUBNET);
        Host host = new Host(address);
        hosts.put(host.name(), host);
        return host;
    }

    /** Null if no host has this address. There are no names. */
    public @Nullable Host host(String address) {
        return hosts.get(address);
    }

    /** Impairs one direction of a link, in addition to what is wrong with it already. Returns what heals it. */
    public Runnable impair(Host from, Host to, Impairment impairment) {
        List<Impairment> present = from.impairments.computeIfAbsent(to, any -> new ArrayList<>());
        present.add(impairment);
        return () -> present.remove(impairment);
    }

    /** Whether a packet of this size would arrive now. */
    public boolean passes(Host from, Host to, int bytes) {
        for (Impairment each : from.impairments.getOrDefault(to, List.of())) {
            if (bytes > each.maxPacketBytes()) {
                return false;
            }
        }
        return to.isOn();
    }

    /** Whether small packets pass in both directions, as a new connection needs. */
    public boolean connects(Host one, Host other) {
        return passes(one, other, 0) && passes(other, one, 0);
    }

    /** Draws the time that a packet needs. */
    public long latencyNs(Host from, Host to) {
        long latencyNs = scheduler.random().nextLong(MIN_LATENCY_NS, maxLatencyNs);
        for (Impairment each : from.impairments.getOrDefault(to, List.of())) {
            latencyNs += scheduler.random().nextLong(each.delayNs() / 2, each.delayNs() + 1);
        }
        return latencyNs;
    }
}
