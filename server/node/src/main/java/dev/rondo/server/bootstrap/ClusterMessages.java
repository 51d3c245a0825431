package dev.rondo.server.bootstrap;

import dev.rondo.server.dispatch.ScriptLanes;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.replication.Replication;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.LibraryAnnouncement;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes what other nodes announce besides changes of keys: published messages and function libraries.
 *
 * @param scripts the scripts of this node, which are created later
 * @param libraryLog appends a changed library to the log
 */
record ClusterMessages(Broker broker, Supplier<ScriptLanes> scripts, Consumer<LibraryAnnouncement> libraryLog)
        implements Replication.MessageSink {
    static Replication.Library library(LibraryAnnouncement announced) {
        return new Replication.Library(Ascii.bytes(announced.name()), announced.version(), announced.code());
    }

    @Override
    public void published(byte[] channel, byte[] message) {
        broker.deliver(channel, message);
    }

    @Override
    public void publishedToShard(int slot, byte[] channel, byte[] message) {
        broker.deliverShard(channel, message);
    }

    @Override
    public void libraryChanged(Replication.Library library) {
        LibraryAnnouncement announced =
                new LibraryAnnouncement(Ascii.string(library.name()), library.version(), library.code(), true);
        scripts.get().libraryChanges().follow(announced);
        libraryLog.accept(announced);
    }

    @Override
    public List<Replication.Library> libraries() {
        return scripts.get().functions().announcements().stream()
                .map(ClusterMessages::library)
                .toList();
    }
}
