package dev.rondo.server.consensus;

import dev.rondo.membership.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * The nodes that this one was told to join. A new cluster begins only when all of them are there and have no data.
 * Otherwise two nodes that have lost their disks could found an empty cluster while the third one restarts.
 *
 * <p>Thread-safe. No method waits for the name service, because the caller also sends the heartbeats.
 */
final class Seeds {
    private final List<String> addresses;
    private final Executor lookups;
    private final Set<String> pendingHosts = ConcurrentHashMap.newKeySet();
    private final Map<String, List<InetAddress>> resolved = new ConcurrentHashMap<>();

    /** @param addresses bus addresses, {@code host:port} */
    Seeds(List<String> addresses, Executor lookups) {
        this.addresses = addresses;
        this.lookups = lookups;
    }

    List<String> addresses() {
        return addresses;
    }

    /** The addresses that belong to none of the present nodes, as far as the last lookups tell. Begins new lookups. */
    List<String> missing(Collection<InetSocketAddress> present) {
        List<InetSocketAddress> known = present.stream().flatMap(this::forms).toList();
        return addresses.stream()
                .filter(address -> forms(parse(address)).noneMatch(known::contains))
                .toList();
    }

    private static InetSocketAddress parse(String address) {
        HostPort seed = HostPort.parse(address);
        return InetSocketAddress.createUnresolved(seed.host(), seed.port());
    }

    /** The address as it is, and with each IP address of its host. */
    private Stream<InetSocketAddress> forms(InetSocketAddress address) {
        String host = address.getHostString();
        if (address.isUnresolved() && pendingHosts.add(host)) {
            lookups.execute(() -> lookUp(host));
        }
        List<InetAddress> ips = address.isUnresolved() ? resolved.getOrDefault(host, List.of()) : List.of();
        return Stream.concat(Stream.of(address), ips.stream().map(ip -> new InetSocketAddress(ip, address.getPort())));
    }

    private void lookUp(String host) {
        try {
            resolved.put(host, List.of(InetAddress.getAllByName(host)));
        } catch (UnknownHostException e) {
            resolved.remove(host); // a container often gets its name only when it starts
        } finally {
            pendingHosts.remove(host);
        }
    }
}
