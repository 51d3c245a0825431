package dev.rondo.server.bootstrap.process;

import dev.rondo.membership.HostPort;
import dev.rondo.membership.bus.BusConfig;
import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.config.StartException;
import dev.rondo.server.file.FileFormat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bus addresses of the nodes that were in a cluster with this one, kept in the data folder. With them, a restarted
 * node returns to its cluster even if the nodes of {@code join} are gone, or if it was started without {@code join}.
 * Without them, it would found a second cluster, and take writes there.
 *
 * <p>The file {@value #FILE_NAME} has one address {@code host:port} in each line, the nodes of the present cluster
 * first. Addresses of nodes that are gone stay for as long as there is room, because this node may only be cut off from
 * them. Nodes that leave on purpose are forgotten, because they may join another cluster. Confined to one thread after
 * the start.
 */
public final class KnownPeers {
    private static final Logger log = LoggerFactory.getLogger(KnownPeers.class);

    static final String FILE_NAME = "peers";
    /** Maximum number of addresses. One correct address is enough to find the cluster. */
    static final int MAX_PEERS = 32;

    private static final int MAX_FILE_BYTES = 64 << 10;

    private final Path file;
    private List<String> addresses;
    private boolean isKept = true;

    private KnownPeers(Path file, List<String> addresses) {
        this.file = file;
        this.addresses = addresses;
    }

    /**
     * Reads the addresses. There are none if the node was never in a cluster with others.
     *
     * @throws StartException if the file can't be read
     */
    public static KnownPeers load(DataDirectory directory) throws StartException {
        Path file = directory.path().resolve(FILE_NAME);
        try {
            if (!Files.exists(file)) {
                return new KnownPeers(file, List.of());
            }
            if (Files.size(file) > MAX_FILE_BYTES) {
                throw new IOException("it is too large");
            }
            String text = new String(FileFormat.PEERS.read(file), StandardCharsets.ISO_8859_1);
            return new KnownPeers(
                    file,
                    text.lines()
                            .map(String::strip)
                            .filter(line -> !line.isEmpty())
                            .distinct()
                            .toList());
        } catch (FileFormat.UnknownVersionException e) {
            throw new StartException(e);
        } catch (IOException e) {
            throw new StartException(
                    "the addresses of the other nodes in " + file + " can't be read: " + e.getMessage(), e);
        }
    }

    /**
     * Adds the addresses to the seeds of the bus, except those with host names that no longer exist.
     *
     * @throws StartException if the file is damaged
     */
    public BusConfig addTo(BusConfig bus) throws StartException {
        try {
            BusConfig all = bus.withSeeds(addresses); // checks their form
            return bus.withSeeds(
                    Stream.concat(bus.seeds().stream(), all.seeds().stream().filter(KnownPeers::isResolved))
                            .distinct()
                            .toList());
        } catch (IllegalArgumentException e) {
            throw new StartException(
                    "the file " + file + " is damaged: " + e.getMessage()
                            + "; correct it, or delete it and name another node with --join",
                    e);
        }
    }

    private static boolean isResolved(String address) {
        HostPort peer = HostPort.parse(address);
        return !new InetSocketAddress(peer.host(), peer.port()).isUnresolved();
    }

    /**
     * Keeps the addresses of the other nodes in the cluster, and forgets those of nodes that are leaving. Waits for the
     * disk if they have changed.
     *
     * @return false if they can't be written; the caller should try again
     */
    public boolean met(Collection<String> present, Collection<String> leaving) {
        Set<String> all = new LinkedHashSet<>(present);
        all.addAll(addresses);
        all.removeAll(leaving);
        List<String> next = all.stream().limit(MAX_PEERS).toList();
        if (next.equals(addresses)) {
            return true;
        }
        try {
            byte[] lines = (String.join("\n", next) + "\n").getBytes(StandardCharsets.ISO_8859_1);
            SecretFile.replace(file, FileFormat.PEERS.withLabel(lines));
            addresses = next;
            isKept = true;
        } catch (IOException e) {
            if (isKept) {
                log.warn("The addresses of the other nodes can't be kept in {}; trying again", file, e);
            }
            isKept = false;
        }
        return isKept;
    }
}
