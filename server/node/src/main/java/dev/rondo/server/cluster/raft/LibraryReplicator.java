package dev.rondo.server.cluster.raft;

import com.google.protobuf.ByteString;
import dev.rondo.membership.NodeId;
import dev.rondo.server.cluster.raft.peer.PeerSender;
import dev.rondo.server.cluster.raft.peer.PeerTable;
import dev.rondo.server.proto.RaftProtos.FunctionLibraries;
import dev.rondo.server.scripting.LibraryAnnouncement;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the function libraries to the disks of the other nodes, before a client gets the reply to a change. The change
 * is acknowledged if the leader and a majority of each group have it. Thread-safe.
 */
public final class LibraryReplicator {
    private static final Logger log = LoggerFactory.getLogger(LibraryReplicator.class);
    /** Longer than a dead node counts as present. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(4);

    private static final long REPEAT_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final NodeId self;
    private final LibraryFile file;
    private final PeerTable peerTable;
    private final PeerSender lane;
    private final Executor files;
    private volatile Supplier<List<LibraryAnnouncement>> present = List::of;
    private volatile Consumer<LibraryAnnouncement> follow = news -> {};

    private volatile Request request = new Request(); // the last one

    /** Libraries that were sent, and the nodes that have them. */
    private static final class Request {
        final long number = ThreadLocalRandom.current().nextLong(); // answers to an earlier process must not count
        final Set<NodeId> keepers = ConcurrentHashMap.newKeySet();
        final Semaphore answers = new Semaphore(0);
    }

    /** @param files runs the tasks that wait for the disk */
    LibraryReplicator(NodeId self, LibraryFile file, PeerTable peerTable, PeerSender lane, Executor files) {
        this.self = self;
        this.file = file;
        this.peerTable = peerTable;
        this.lane = lane;
        this.files = files;
    }

    /**
     * Connects the libraries of this node. Must be called before the node joins the bus.
     *
     * @param libraries returns the last change of each library
     * @param changes applies a change before any later call of a function. Must not block
     * @return the libraries on disk
     */
    public List<LibraryAnnouncement> open(
            Supplier<List<LibraryAnnouncement>> libraries, Consumer<LibraryAnnouncement> changes) throws IOException {
        present = libraries;
        follow = changes;
        return file.read();
    }

    /** Writes the present libraries to disk, if they have changed. Returns false if that fails. */
    public boolean keep() {
        try {
            file.add(present.get());
            return true;
        } catch (IOException e) {
            log.error("The function libraries can't be written to disk", e);
            return false;
        }
    }

    /** Waits until the other nodes have the libraries. Returns an error if too few do. For one thread at a time. */
    @Nullable String confirm() {
        try {
            return keep() && spread(LibraryFile.encode(present.get())) ? null : RaftCommits.UNKNOWN_OUTCOME;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node stops
            return RaftCommits.UNKNOWN_OUTCOME;
        }
    }

    private boolean spread(byte[] libraries) throws InterruptedException {
        Request sent = new Request();
        sent.keepers.add(self);
        request = sent;
        byte[] message = FunctionLibraries.newBuilder()
                .setNumber(sent.number)
                .setLibraries(ByteString.copyFrom(libraries))
                .build()
                .toByteArray();
        long startNs = System.nanoTime();
        long sendAtNs = startNs;
        while (!(missing(sent).isEmpty() && isSafe(sent)) && System.nanoTime() - startNs < TIMEOUT_NS) {
            if (!sent.answers.tryAcquire(sendAtNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                missing(sent).forEach(node -> lane.send(node, PeerSender.Kind.LIBRARIES, message));
                sendAtNs = System.nanoTime() + REPEAT_NS;
            }
        }
        return isSafe(sent);
    }

    /** The nodes that are there and have not answered. Each of them could become a leader. */
    private List<NodeId> missing(Request sent) {
        return peerTable.present(RaftCluster.SILENT_NS).stream()
                .map(peerTable::node)
                .filter(node -> node != null && !sent.keepers.contains(node))
                .toList();
    }

    private boolean isSafe(Request sent) {
        return peerTable.haveAllGroups(sent.keepers, RaftCluster.SILENT_NS);
    }

    /** Another node has sent its libraries. */
    void received(NodeId from, byte[] message) throws IOException {
        FunctionLibraries sent = FunctionLibraries.parseFrom(message);
        byte[] answer = sent.toBuilder().clearLibraries().build().toByteArray();
        List<LibraryAnnouncement> libraries =
                LibraryFile.decode(sent.getLibraries().toByteArray());
        libraries.forEach(follow);
        files.execute(() -> {
            try {
                file.add(libraries);
                lane.send(from, PeerSender.Kind.LIBRARIES_KEPT, answer);
            } catch (IOException e) {
                log.error("The function libraries of {} can't be written to disk", from.hex(), e);
            }
        });
    }

    /** Another node has the libraries on disk. */
    void kept(NodeId by, byte[] message) throws IOException {
        Request sent = request;
        if (FunctionLibraries.parseFrom(message).getNumber() == sent.number && sent.keepers.add(by)) {
            sent.answers.release();
        }
    }
}
