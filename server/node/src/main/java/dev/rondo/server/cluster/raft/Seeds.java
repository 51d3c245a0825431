package dev.rondo.server.cluster.raft;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The nodes that this one was told to join. A new cluster begins only when all of them are there and have no data.
 * Otherwise two nodes that have lost their disks could found an empty cluster while the third one restarts.
 *
 * @param addresses bus addresses, {@code host:port}
 */
record Seeds(List<String> addresses) {
    /** The addresses that belong to none of the present nodes. Waits for the name service. */
    List<String> missing(Collection<InetSocketAddress> present) {
        return addresses.stream().filter(address -> !isAmong(address, present)).toList();
    }

    private static boolean isAmong(String address, Collection<InetSocketAddress> present) {
        int colon = address.lastIndexOf(':');
        int port = Integer.parseInt(address.substring(colon + 1));
        try {
            return Stream.of(InetAddress.getAllByName(address.substring(0, colon)))
                    .anyMatch(host -> present.contains(new InetSocketAddress(host, port)));
        } catch (UnknownHostException e) {
            return false; // a container often gets its name only when it starts
        }
    }
}
