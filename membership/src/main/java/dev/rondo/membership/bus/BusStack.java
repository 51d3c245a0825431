package dev.rondo.membership.bus;

import dev.rondo.membership.bus.data.MessageArrays;
import dev.rondo.membership.bus.protocol.HeartbeatDetection;
import dev.rondo.membership.bus.protocol.SplitDetection;
import dev.rondo.membership.bus.protocol.SuspectVerification;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jgroups.JChannel;
import org.jgroups.conf.ProtocolConfiguration;
import org.jgroups.conf.ProtocolStackConfigurator;
import org.jgroups.stack.Protocol;

/**
 * The JGroups protocols of the bus and their settings, made from a {@link BusConfig}. The bus uses no multicast and
 * listens only on the bind address. The diagnostics of JGroups are off. One use, one thread.
 *
 * <p>Why these settings:
 *
 * <ul>
 *   <li>The sockets never block, so one frozen peer does not stall the other nodes, as it does with {@code TCP}.
 *   <li>{@code FD_SOCK2} detects a killed process by its closed socket, and {@code FD_ALL3} a hung one by its silence.
 *   <li>Encryption is not a protocol of the stack. It is below all protocols, see {@link SealedServer}.
 *   <li>The streams of replication use {@linkplain DataSocket connections of their own}, and not the stack.
 * </ul>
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

    private final BusKey key;

    private BusStack(BusConfig config) throws GeneralSecurityException {
        this.config = config;
        this.key = BusKey.of(config.clusterName(), config.secret(), config.oldSecret());
        add(SealedTransport.class.getName(), transport(config));
        add(SeedDiscovery.class.getName(), discovery(config));
        add(SplitDetection.class.getName(), "min_interval", "1000", "max_interval", "3000");
        add(SealedDetection.class.getName(), socketDetection(config));
        String interval = Integer.toString(Math.max(50, config.heartbeatTimeoutMs() / 4));
        add(
                HeartbeatDetection.class.getName(),
                "timeout",
                Integer.toString(config.heartbeatTimeoutMs()),
                "interval",
                interval);
        add(SuspectVerification.class.getName(), "timeout", "280");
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
        add("FRAG4", "frag_size", Integer.toString(MessageArrays.MAX_BYTES));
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

    /**
     * Messages about closed sockets are unreliable, so they are repeated often. The JGroups default of 5 s is far too
     * long.
     */
    private static Map<String, String> socketDetection(BusConfig config) {
        Map<String, String> detection = new LinkedHashMap<>();
        detection.put("bind_addr", config.bindHost());
        detection.put("offset", Integer.toString(BusConfig.FAILURE_PORT_OFFSET));
        detection.put("port_range", "0");
        detection.put("connect_timeout", "300");
        detection.put("suspect_msg_interval", "300");
        return detection;
    }

    private static Map<String, String> transport(BusConfig config) {
        Map<String, String> tcp = new LinkedHashMap<>();
        tcp.put("bind_addr", config.bindHost());
        tcp.put("bind_port", Integer.toString(config.busPort()));
        tcp.put("port_range", "0");
        tcp.put("tcp_nodelay", "true");
        tcp.put("sock_conn_timeout", "300");
        tcp.put("bundler_type", MemberBundler.class.getName());
        tcp.put("bundler.use_single_sender_thread", "false");
        tcp.put("bundler.max_size", "240K"); // must be larger than a fragment
        tcp.put("bundler.capacity", "16k");
        tcp.put("bundler.remove_delay", "2000");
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
        checkPort(config, config.busPort(), "bus port " + config.busPort());
        int failurePort = config.busPort() + BusConfig.FAILURE_PORT_OFFSET;
        checkPort(config, failurePort, "failure detection port " + failurePort + " (bus port + 100)");
        return new JChannel(new BusStack(config));
    }

    /** Checks the port in advance, because the error of JGroups for a taken port is hard to read. */
    private static void checkPort(BusConfig config, int port, String what) throws IOException {
        InetAddress address;
        try {
            address = InetAddress.getByName(config.bindHost());
        } catch (IOException e) {
            throw new IOException("the bus address " + config.bindHost() + " cannot be resolved", e);
        }
        try (Socket probe = new Socket()) { // does not listen, or it would reset the calls of other nodes
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(address, port));
        } catch (IOException e) {
            boolean taken = e.getMessage() != null && e.getMessage().contains("in use");
            throw new IOException(
                    taken
                            ? what + " is already in use"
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
        StringBuilder hosts = new StringBuilder();
        for (String seed : config.seeds()) {
            int colon = seed.lastIndexOf(':');
            hosts.append(hosts.isEmpty() ? "" : ",")
                    .append(seed, 0, colon)
                    .append('[')
                    .append(seed, colon + 1, seed.length())
                    .append(']');
        }
        return hosts.isEmpty() ? config.bindHost() + "[" + config.busPort() + "]" : hosts.toString();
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
            discovery.look(key.mark(), others(config), config.joinTimeoutMs());
        } else if (protocol instanceof SealedTransport transport) {
            transport.key(key);
            transport.replaceConnectionsAfter(config.heartbeatTimeoutMs());
        } else if (protocol instanceof SealedDetection detection) {
            detection.key(key);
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
