package dev.rondo.server.cluster.raft;

import dev.rondo.membership.NodeId;
import dev.rondo.server.cluster.raft.peer.PeerSender;
import dev.rondo.server.proto.RaftProtos.FunctionLibraries;
import dev.rondo.server.scripting.LibraryAnnouncement;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the function libraries in the file of cluster version 1, and confirms the changes that nodes of that version
 * send. This is needed until the upgrade is finished. Later versions have the libraries in the cluster's state.
 * Thread-safe.
 */
public final class LegacyLibraries {
    private static final Logger log = LoggerFactory.getLogger(LegacyLibraries.class);
    private final LibraryFile file;
    private final PeerSender lane;
    private final Executor files;
    private volatile Supplier<List<LibraryAnnouncement>> present = List::of;
    private volatile Consumer<LibraryAnnouncement> follow = news -> {};

    /** @param files runs the tasks that wait for the disk */
    LegacyLibraries(LibraryFile file, PeerSender lane, Executor files) {
        this.file = file;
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

    /** Writes the present libraries to disk, if they have changed. */
    public void keep() {
        try {
            file.add(present.get());
        } catch (IOException e) {
            log.error("The function libraries can't be written to disk", e);
        }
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
}
