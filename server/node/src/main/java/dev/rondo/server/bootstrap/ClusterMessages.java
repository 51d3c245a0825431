package dev.rondo.server.bootstrap;

import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.replication.Replication;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.LibraryAnnouncement;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes what other nodes announce besides changes of keys: published messages, and function libraries in the format
 * of cluster version 1.
 *
 * @param forOldNodes the libraries that begin a replication stream
 * @param fromOldNodes takes a library from such a stream
 */
record ClusterMessages(
        Broker broker, Supplier<List<LibraryAnnouncement>> forOldNodes, Consumer<LibraryAnnouncement> fromOldNodes)
        implements Replication.MessageSink {
    static Replication.Library library(LibraryAnnouncement announced) {
        return new Replication.Library(Ascii.bytes(announced.name()), announced.version(), announced.code());
    }

    @Override
    public void published(byte[] channel, byte[] message) {
        broker.deliverPublished(channel, message);
    }

    @Override
    public void publishedToShard(int slot, byte[] channel, byte[] message) {
        broker.deliverShard(channel, message);
    }

    @Override
    public void libraryChanged(Replication.Library library) {
        LibraryAnnouncement announced =
                new LibraryAnnouncement(Ascii.string(library.name()), library.version(), library.code(), true);
        fromOldNodes.accept(announced);
    }

    @Override
    public List<Replication.Library> libraries() {
        return forOldNodes.get().stream().map(ClusterMessages::library).toList();
    }
}
