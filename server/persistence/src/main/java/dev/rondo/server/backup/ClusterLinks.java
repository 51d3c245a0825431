package dev.rondo.server.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the nodes of one cluster and keeps links to them. Goes on if the first node dies. For one thread. */
public final class ClusterLinks implements AutoCloseable {
    /** A node that has answered. */
    public record LinkedNode(String address, SnapshotLink link, BackupSourceStatus status) {}

    private final SnapshotLink.Opener opener;
    private final Set<String> known = new LinkedHashSet<>();
    private final List<LinkedNode> nodes = new ArrayList<>();
    private @Nullable String cluster; // null before the first answer

    public ClusterLinks(String address, SnapshotLink.Opener opener) {
        this.opener = opener;
        known.add(address);
    }

    /**
     * Replaces all links by new ones: to the first known node that answers, and to its peers.
     *
     * @param absent gets the failure of each node that is left out
     */
    public List<LinkedNode> connect(Consumer<UnavailableException> absent) throws IOException {
        close();
        for (String address : List.copyOf(known)) {
            if (add(address, absent)) {
                // Its view may be the reason for another attempt, so the next one asks another node first.
                List<String> peers = nodes.get(0).status.peers();
                known.remove(address);
                known.addAll(peers);
                known.add(address);
                for (String peer : peers) {
                    add(peer, absent);
                }
                break;
            }
        }
        return List.copyOf(nodes);
    }

    private boolean add(String address, Consumer<UnavailableException> absent) throws IOException {
        try {
            nodes.add(open(address));
            return true;
        } catch (UnavailableException e) {
            if (cluster == null) {
                throw e;
            }
            absent.accept(e);
            return false;
        }
    }

    private LinkedNode open(String address) throws IOException {
        SnapshotLink link = opener.open(address);
        try {
            BackupSourceStatus status = BackupSourceStatus.decode(link.call(SnapshotStep.STATUS));
            if (cluster != null && !cluster.equals(status.cluster())) { // it may have restarted alone, with empty slots
                throw new UnavailableException(address + " belongs to another cluster");
            }
            cluster = status.cluster();
            return new LinkedNode(address, link, status);
        } catch (IOException | RuntimeException e) {
            link.close();
            throw e;
        }
    }

    /** Closes the links. {@link #connect} can open new ones. */
    @Override
    public void close() {
        nodes.forEach(node -> node.link.close());
        nodes.clear();
    }
}
