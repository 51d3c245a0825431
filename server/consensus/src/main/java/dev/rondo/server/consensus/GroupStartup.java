package dev.rondo.server.consensus;

import static java.util.Objects.requireNonNull;

import dev.rondo.raft.core.MemberId;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the groups of this node to life: from its disk, in the cluster of the others, or in a new one. {@link #join}
 * and {@link #found} are for one thread, all other methods for any.
 */
final class GroupStartup {
    private static final Logger log = LoggerFactory.getLogger(GroupStartup.class);

    /** A node that has no room for its first files tries again after this time. */
    private static final long NO_ROOM_NS = TimeUnit.SECONDS.toNanos(5);

    private final RaftParts parts;
    private final RaftForm form;
    private final Duration electionTimeout;
    private final ClusterFile file;
    private final Founding founding;
    private volatile @Nullable GroupHost host;
    private long retryAtNs;
    private boolean hasFounded;

    /** Opens the groups that are on disk. */
    GroupStartup(RaftParts parts, RaftForm form, Duration electionTimeout, ClusterFile file, Founding founding)
            throws IOException {
        this.parts = parts;
        this.form = form;
        this.electionTimeout = electionTimeout;
        this.file = file;
        this.founding = founding;
        this.retryAtNs = parts.runtime.nanoTime();
        String cluster = file.cluster();
        if (cluster != null) {
            host = open(cluster);
        }
    }

    /** Null until this node belongs to a cluster. */
    @Nullable GroupHost host() {
        return host;
    }

    private GroupHost open(String cluster) throws IOException {
        parts.messenger.enter(cluster);
        GroupHost opened = GroupHost.open(
                parts.runtime,
                parts.folder,
                cluster,
                PeerTable.number(parts.service.self().id()),
                parts.messenger,
                parts.service.transport().controlLoop(),
                form.data(),
                electionTimeout,
                parts.served);
        form.opened(opened);
        return opened;
    }

    /** Tries to enter a cluster. Called regularly while there is no {@link #host}. */
    void join() {
        try {
            if (mayTry() && founding.enterCluster()) {
                GroupHost opened = open(requireNonNull(file.cluster()));
                opened.start();
                host = opened;
            }
        } catch (IOException e) {
            failed(e);
        }
    }

    /** Starts the groups of a new cluster, if their first members are chosen. Called regularly. */
    void found(GroupHost running) {
        try {
            List<MemberId> founders = !hasFounded && mayTry() ? founding.findFounders() : List.of();
            if (!founders.isEmpty()) {
                hasFounded = true;
                running.found(founders, parts.scheme);
            }
        } catch (IOException e) {
            failed(e);
        }
    }

    private boolean mayTry() {
        return parts.runtime.nanoTime() - retryAtNs >= 0;
    }

    private void failed(IOException e) {
        if (Folders.isOutOfRoom(file.folder(), e)) {
            retryAtNs = parts.runtime.nanoTime() + NO_ROOM_NS;
            log.error("This node waits for room on its disk before it joins the Raft groups: {}", e.getMessage());
        } else {
            parts.fail(e);
        }
    }
}
