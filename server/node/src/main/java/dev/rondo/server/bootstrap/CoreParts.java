package dev.rondo.server.bootstrap;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.engine.Engine;
import dev.rondo.server.engine.Housekeeping;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.persistence.Storage;
import dev.rondo.server.persistence.snapshot.SnapshotSource;
import dev.rondo.server.psync.ReplicaFeed;
import dev.rondo.server.psync.ReplicaOf;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.replay.Replayer;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.LibraryAnnouncement;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The parts that a node has in every form, and that its {@link NodeForm} builds on: the engine, keys and files.
 * Some need parts that are made later. They ask for those only when they run.
 */
final class CoreParts {

    /** When this node is the primary that Redis replicas follow, and that follows a source of REPLICAOF. */
    interface Primacy {
        /** The term in which this node is the primary; 0 if it is not. */
        long term();

        String replicationId();

        /** See {@link ReplicaOf.Host#replicatesSource}. */
        boolean replicatesSource();
    }

    final NodeSetup setup;
    final NodeRuntime runtime;
    final Config config;
    final Clock clock;
    final Databases databases;
    final Engine engine;
    final Replayer replayer;
    final ReplicaFeed feed;
    final SnapshotSource snapshotSource;
    final Storage storage;
    private final CompletableFuture<StopSequence> stop = new CompletableFuture<>();
    private volatile Relay otherNodes = Relay.NONE;
    private volatile Primacy primacy = new OnlyPrimary();

    /** @param history the positions of the slots, for the node's files; null without shards */
    CoreParts(NodeSetup setup, Clock clock, Databases databases, @Nullable SlotHistory history) throws StartException {
        this.setup = setup;
        this.runtime = setup.runtime();
        this.config = setup.config();
        this.clock = clock;
        this.databases = databases;
        this.engine = new Engine(setup.platform().sockets(), config, clock, databases, new ToOtherServers());
        setup.rollback().add(engine.housekeeping(), Housekeeping::close);
        this.replayer = new Replayer(databases, this::commands, engine.stats());
        this.feed =
                new ReplicaFeed(config, databases, this::commands, () -> primacy.term(), () -> primacy.replicationId());
        this.snapshotSource = new NodeSnapshotSource(
                engine.scripts(),
                history,
                engine.stats(),
                clock,
                engine.pauseGate(),
                config.form().hasPeers());
        this.storage = new Storage(config, folder(), databases, snapshotSource, this::holdBack);
    }

    Path folder() {
        return setup.directory().path();
    }

    /** Appends a change of a function library to the log, in a cluster with its version. */
    void logLibrary(LibraryAnnouncement announcement, long version) {
        storage.aof()
                .library(
                        Ascii.bytes(announcement.name()),
                        version,
                        announcement.isDeletion() ? null : announcement.code());
        feed.append(announcement);
    }

    /** Holds writes back while the disk is too slow for them. */
    private void holdBack(boolean isBehind) {
        if (isBehind) {
            engine.pauseGate().pause(PauseGate.Cause.DISK, PauseGate.Mode.WRITE, Long.MAX_VALUE);
        } else {
            engine.pauseGate().unpause(PauseGate.Cause.DISK);
        }
    }

    // ---- parts that are made later ----

    Node node() {
        return engine.node();
    }

    CommandTable commands() {
        return node().commands();
    }

    void connect(StopSequence made) {
        stop.complete(made);
    }

    /** Stops a node that can't go on. If the node is still being assembled, the stop waits for all parts. */
    void stopRefused(String sentence) {
        stop.thenAccept(sequence -> sequence.stopRefused(sentence));
    }

    /** Sets who carries published messages to the other nodes. */
    void publishThrough(Relay relay) {
        otherNodes = relay;
    }

    Primacy primacy() {
        return primacy;
    }

    void primacy(Primacy other) {
        primacy = other;
    }

    /** A node that is always a primary has only one term. */
    private final class OnlyPrimary implements Primacy {
        @Override
        public long term() {
            return 1;
        }

        @Override
        public String replicationId() {
            return engine.runId();
        }

        @Override
        public boolean replicatesSource() {
            return false;
        }
    }

    /** Passes messages that clients publish on this node to Redis replicas, and to the other nodes. */
    private final class ToOtherServers implements Relay {
        @Override
        public void publish(byte[] channel, byte[] message) {
            feed.append("PUBLISH", channel, message);
            otherNodes.publish(channel, message);
        }

        @Override
        public void publishShard(int slot, byte[] channel, byte[] message) {
            feed.append("SPUBLISH", channel, message);
            otherNodes.publishShard(slot, channel, message);
        }
    }
}
