package dev.rondo.membership.bus;

import dev.rondo.membership.HostPort;
import dev.rondo.membership.bus.protocol.HeartbeatDetection;
import dev.rondo.membership.bus.protocol.SplitDetection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jgroups.Global;
import org.jgroups.JChannel;
import org.jgroups.conf.ProtocolConfiguration;
import org.jgroups.conf.ProtocolStackConfigurator;
import org.jgroups.stack.Protocol;

/**
 * The JGroups protocols of the bus and their settings, made from a {@link BusConfig}. The bus uses no multicast and
 * listens only on the bind address. The diagnostics of JGroups are off. One use, one thread.
 *
 * <p>{@link BusTcp} detects a killed process by its closed socket, and {@code FD_ALL3} a hung one by its silence. TLS
 * is below all protocols, in the sockets of {@link BusSocketFactory}.
 */
final class BusStack implements ProtocolStackConfigurator {

    /**
     * Time after which JGroups closes an idle connection. If a link is broken for longer and the member stays in the
     * view, messages may be lost, and the link stalls for another 10 s after it heals. The JGroups default of 10 s is
     * shorter than many link failures.
     */
    private static final int CONNECTION_EXPIRY_MS = 300_000;

    /**
     * Nodes that dropped out of the view are notified of this for an hour. Their addresses must be known for that time.
     */
    private static final int ADDRESS_EXPIRY_MS = 3_600_000;

    private final BusConfig config;
    private final List<ProtocolConfiguration> protocols = new ArrayList<>();

    private BusStack(BusConfig config) {
        this.config = config;
        add(BusTcp.class.getName(), transport(config));
        add(SeedDiscovery.class.getName(), discovery(config));
        add(SplitDetection.class.getName(), "min_interval", "1000", "max_interval", "3000");
        String interval = Integer.toString(Math.max(50, config.heartbeatTimeoutMs() / 4));
        add(
                HeartbeatDetection.class.getName(),
                "timeout",
                Integer.toString(config.heartbeatTimeoutMs()),
                "interval",
                interval);
        add("VERIFY_SUSPECT2", "timeout", "200"); // a suspect has between one and two timeouts to answer
        add("NAKACK4", "use_mcast_xmit", "false", "capacity", "2048", "preview_warning", "false");
        add("UNICAST4", unicast());
        Map<String, String> gms = new LinkedHashMap<>();
        gms.put("print_local_addr", "false");
        gms.put("print_physical_addrs", "false");
        gms.put("join_timeout", Integer.toString(config.joinTimeoutMs()));
        gms.put("max_join_attempts", "0"); // no limit: a slow node must not found another cluster
        gms.put("view_ack_collection_timeout", "2000");
        // The leader of a merge stops waiting before views are compared again, after 1.6 times max_interval.
        gms.put("merge_timeout", "4000");
        gms.put("log_view_warnings", "false");
        add("pbcast.GMS", gms);
        add("FRAG2");
    }

    private static Map<String, String> unicast() {
        Map<String, String> unicast = new LinkedHashMap<>();
        unicast.put("capacity", "2048");
        unicast.put("ack_threshold", "16");
        unicast.put("preview_warning", "false");
        unicast.put("conn_expiry_timeout", Integer.toString(CONNECTION_EXPIRY_MS));
        return unicast;
    }

    private static Map<String, String> discovery(BusConfig config) {
        Map<String, String> seeds = new LinkedHashMap<>();
        seeds.put("initial_hosts", initialHosts(config));
        seeds.put("port_range", "0");
        seeds.put("async_discovery", "true");
        seeds.put("return_entire_cache", "true");
        return seeds;
    }

    private static Map<String, String> transport(BusConfig config) {
        Map<String, String> tcp = new LinkedHashMap<>();
        tcp.put("bind_addr", config.bindHost());
        tcp.put("bind_port", Integer.toString(config.busPort()));
        tcp.put("port_range", "0");
        tcp.put("defer_client_bind_addr", "true");
        tcp.put("sock_conn_timeout", "1000");
        tcp.put("max_length", "1M"); // views are not fragmented, and one of 4096 members takes half of this
        tcp.put("bundler_type", "no-bundler"); // each socket has a queue
        tcp.put("buffered_input_stream_size", "0"); // each socket has a buffer
        tcp.put("buffered_output_stream_size", "8K");
        tcp.put("thread_pool.max_threads", "200");
        tcp.put("use_virtual_threads", "false");
        tcp.put("time_service_interval", "2000"); // this clock only measures the time for which connections are idle
        tcp.put("log_details", "false");
        tcp.put("diag.enabled", "false");
        tcp.put("logical_addr_cache_expiration", Integer.toString(ADDRESS_EXPIRY_MS));
        return tcp;
    }

    /**
     * Creates the channel, which is not connected yet.
     *
     * @throws IOException if a port is taken or the address is not local; its message is one plain sentence
     * @throws Exception if JGroups rejects its configuration
     */
    static JChannel open(BusConfig config) throws Exception {
        checkPort(config);
        // The bus sends no serialized Java objects. Without a secret, everybody could make JGroups create some.
        System.getProperties().putIfAbsent(Global.DESERIALIZATION_FILTER, "!*");
        return new JChannel(new BusStack(config));
    }

    /** Checks the port in advance, because the error of JGroups for a taken port is hard to read. */
    private static void checkPort(BusConfig config) throws IOException {
        String what = "bus port " + config.busPort();
        InetAddress address;
        try {
            address = InetAddress.getByName(config.bindHost());
        } catch (IOException e) {
            throw new IOException("the bus address " + config.bindHost() + " cannot be resolved", e);
        }
        try (Socket probe = new Socket()) { // does not listen, or it would reset the calls of other nodes
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(address, config.busPort()));
        } catch (IOException e) {
            boolean taken = e.getMessage() != null && e.getMessage().contains("in use");
            throw new IOException(
                    taken
                            ? what + " is already in use; choose another --cluster-port,"
                                    + " or stop the program that has it"
                            : "cannot listen on " + config.bindHost() + " for " + what + ": " + e.getMessage(),
                    e);
        }
    }

    /** The seeds without this node itself. */
    static List<String> others(BusConfig config) {
        String self = config.bindHost() + ":" + config.busPort();
        return config.seeds().stream()
                .distinct()
                .filter(seed -> !seed.equals(self))
                .toList();
    }

    /** The seeds in JGroups's notation, {@code host[port],host[port]}. */
    private static String initialHosts(BusConfig config) {
        String hosts = config.seeds().stream()
                .map(HostPort::parse)
                .map(seed -> seed.host() + "[" + seed.port() + "]")
                .collect(Collectors.joining(","));
        return hosts.isEmpty() ? config.bindHost() + "[" + config.busPort() + "]" : hosts;
    }

    private void add(String name, String... settings) {
        Map<String, String> properties = new LinkedHashMap<>();
        for (int i = 0; i < settings.length; i += 2) {
            properties.put(settings[i], settings[i + 1]);
        }
        add(name, properties);
    }

    private void add(String name, Map<String, String> properties) {
        protocols.add(new ProtocolConfiguration(name, properties));
    }

    @Override
    public void afterCreation(Protocol protocol) {
        if (protocol instanceof SeedDiscovery discovery) {
            discovery.look(others(config), config.joinTimeoutMs());
        }
    }

    @Override
    public String getProtocolStackString() {
        return protocols.toString();
    }

    @Override
    public List<ProtocolConfiguration> getProtocolStack() {
        return protocols;
    }
}
