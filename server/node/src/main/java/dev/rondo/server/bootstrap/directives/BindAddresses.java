package dev.rondo.server.bootstrap.directives;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.Directive;
import dev.rondo.server.config.StartException;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.net.UnixSocket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The addresses that a node listens on. The directive bind has the same form as in Redis:
 *
 * <ul>
 *   <li>{@code *} means every IPv4 address.
 *   <li>{@code ::*} means every IPv6 address.
 *   <li>An address after a hyphen is optional. It is skipped if this machine does not have it.
 * </ul>
 *
 * @param all at least one address
 */
public record BindAddresses(List<String> all) {
    /** The two addresses that stand for all others, each with the loopback address among those. */
    private static final Map<String, String> LOOPBACK_OF_EVERY = Map.of("0.0.0.0", "127.0.0.1", "::", "::1");

    /**
     * Checks the directives about addresses and ports. Only then it checks that this node can listen on each address.
     * So a wrong directive is reported whatever else runs on the machine, and no port is bound for it.
     *
     * @throws StartException if a directive is wrong, if this machine lacks an address that is not optional, or if a
     *     port is in use there
     */
    public static BindAddresses of(Sockets sockets, Config config) throws StartException {
        return of(sockets, config, Set.of());
    }

    /** Like {@link #of}, for the next start of a node that still listens on the ports of {@code running}. */
    public static BindAddresses afterRestart(Sockets sockets, Config next, Config running) throws StartException {
        return of(sockets, next, ports(running).keySet());
    }

    private static BindAddresses of(Sockets sockets, Config config, Set<Integer> ownPorts) throws StartException {
        Map<Integer, String> ports = ports(config);
        List<String> all = new ArrayList<>();
        for (String word : config.get(Config.BIND)) {
            boolean isOptional = word.startsWith("-");
            String address = address(isOptional ? word.substring(1) : word);
            if (!isOptional || canListen(sockets, address)) {
                all.add(address);
            }
        }
        if (all.isEmpty()) {
            throw new StartException("--bind: a node must listen on one address at least");
        }
        BindAddresses addresses = new BindAddresses(List.copyOf(all));
        if (config.form().hasPeers()) {
            new ClusterAddress(config, addresses).checkBus();
        }
        for (String address : all) {
            for (Map.Entry<Integer, String> port : ports.entrySet()) {
                probe(sockets, address, ownPorts.contains(port.getKey()) ? 0 : port.getKey(), port.getValue());
            }
        }
        return addresses;
    }

    /** The names of the directives by the ports that they open. */
    private static Map<Integer, String> ports(Config config) throws StartException {
        if (config.form().hasPeers() || unixSocket(config).isEmpty()) {
            mainPort(config);
        }
        if (config.get(Config.CONSOLE_PORT) != 0 && config.get(Config.PORT) == 0 && !config.get(Config.TLS_CLUSTER)) {
            throw new StartException("console-port needs port, or tls-cluster yes to connect to nodes with TLS");
        }
        Map<Integer, String> ports = new LinkedHashMap<>();
        List<Directive<Integer>> all = List.of(
                Config.PORT,
                Config.TLS_PORT,
                Config.GATEWAY_PORT,
                Config.REPLICA_PORT,
                Config.LOCAL_PORT,
                Config.SENTINEL_PORT,
                Config.METRICS_PORT,
                Config.CONSOLE_PORT);
        for (Directive<Integer> each : all) {
            int port = config.get(each);
            String other = port == 0 ? null : ports.put(port, each.name());
            if (other != null) {
                throw new StartException(
                        other + " and " + each.name() + " are both " + port + "; choose different ones");
            }
        }
        return ports;
    }

    /** The Unix socket for clients, if there is one. */
    public static Optional<UnixSocket> unixSocket(Config config) {
        return Optional.of(config.get(Config.UNIX_SOCKET))
                .filter(name -> !name.isEmpty())
                .map(name -> new UnixSocket(
                        config.dir().toAbsolutePath().normalize().resolve(name),
                        config.get(Config.UNIX_SOCKET_PERM),
                        config.get(Config.UNIX_SOCKET_GROUP)));
    }

    /** The port for clients without TLS. If there is none, the port with TLS. */
    static int mainPort(Config config) throws StartException {
        int port = config.get(Config.PORT) == 0 ? config.get(Config.TLS_PORT) : config.get(Config.PORT);
        if (port == 0) {
            throw new StartException("port and tls-port are both 0, so no client could connect; set one of them");
        }
        return port;
    }

    private static void probe(Sockets sockets, String address, int port, String directive) throws StartException {
        try {
            sockets.probe(new InetSocketAddress(address, port));
        } catch (IOException | IllegalArgumentException e) {
            String remedy = canListen(sockets, address)
                    ? "choose another --" + directive + ", or stop the program that has this port"
                    : "give --bind an address of this machine";
            throw new StartException(
                    "cannot listen on " + address + ":" + port + ": " + e.getMessage() + "; " + remedy, e);
        }
    }

    /** The address for a word without a hyphen. */
    static String address(String word) {
        return switch (word) {
            case "*" -> "0.0.0.0";
            case "::*" -> "::";
            default -> word;
        };
    }

    /** Whether this machine has the address. The check uses any free port. */
    private static boolean canListen(Sockets sockets, String address) {
        try {
            sockets.probe(new InetSocketAddress(address, 0));
            return true;
        } catch (IOException | IllegalArgumentException e) {
            return false;
        }
    }

    /**
     * The address to which a client on this machine should connect. It is on loopback if possible, because only such
     * clients count as local, for instance in protected mode.
     */
    public String forLocalClients() {
        return all.stream()
                .map(address -> LOOPBACK_OF_EVERY.getOrDefault(address, address))
                .filter(BindAddresses::isLoopback)
                .findFirst()
                .orElse(first());
    }

    private static boolean isLoopback(String address) {
        InetSocketAddress resolved = new InetSocketAddress(address, 0);
        return !resolved.isUnresolved() && resolved.getAddress().isLoopbackAddress();
    }

    String first() {
        return all.get(0);
    }

    /** Whether the first address stands for every address of this machine. Other nodes can't use such an address. */
    boolean isEvery() {
        return LOOPBACK_OF_EVERY.containsKey(first());
    }
}
