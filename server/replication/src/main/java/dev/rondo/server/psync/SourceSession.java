package dev.rondo.server.psync;

import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Worker;
import dev.rondo.server.command.RenamedCommands;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.NodeParts;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the source over one connection, on a thread of its own. It ends when the connection breaks, when something
 * can't be applied, or when it is cancelled. Other threads may cancel it and ask for its state.
 */
final class SourceSession {
    private static final Logger log = LoggerFactory.getLogger(SourceSession.class);
    private static final long MAX_END_MS = 5000;

    /** The states of the link, as ROLE names them. */
    enum State {
        CONNECT,
        CONNECTING,
        SYNC,
        CONNECTED
    }

    private final NodeRuntime runtime;
    private final ReplicaOf owner;
    private final NodeParts parts;
    private final Source start;
    private final long term;
    private final SourceLibraries libraries;
    private final ReplicaLink link;
    private volatile @Nullable Worker worker;
    private volatile State state = State.CONNECTING;
    private volatile boolean isCancelled;

    SourceSession(ReplicaOf owner, NodeParts parts, Source start, long term) {
        this.runtime = parts.runtime();
        this.link = new ReplicaLink(runtime);
        this.owner = owner;
        this.parts = parts;
        this.start = start;
        this.term = term;
        this.libraries = new SourceLibraries(parts);
    }

    void start() {
        worker = runtime.spawn("replicaof", this::run);
    }

    State state() {
        return isCancelled ? State.CONNECT : state;
    }

    boolean isAlive() {
        Worker running = worker;
        return running != null && running.isAlive();
    }

    boolean isObsolete() {
        return isCancelled || owner.term() != term;
    }

    void cancel() {
        isCancelled = true;
        link.close();
    }

    void awaitEnd() {
        Worker running = worker;
        if (running != null) {
            running.awaitEnd(TimeUnit.MILLISECONDS.toNanos(MAX_END_MS));
        }
    }

    private void run() {
        SourceApplier applier = new SourceApplier(parts.node().get(), owner, start, this::isObsolete);
        try {
            try (link) {
                follow(applier);
            } catch (UnfollowableException e) {
                halt(applier, String.valueOf(e.getMessage()));
            } catch (CancellationException e) {
                throw e;
            } catch (RuntimeException | Error e) {
                Guard.tell(log, "The stream of the source can't be applied", e);
                halt(applier, e.toString());
            }
        } catch (IOException | CancellationException e) {
            if (!isObsolete()) {
                owner.linkFailed(start, e instanceof UnknownHostException ? "no such host" : e.getMessage());
            }
        } finally {
            state = State.CONNECT;
        }
    }

    private void follow(SourceApplier applier) throws IOException {
        if (start.stage() == Source.Stage.LOADING) { // the rest of that full sync is lost
            applier.apply(SourceSnapshot.FLUSH, start.at(StreamPosition.NONE));
        }
        owner.connect(link, start);
        if (link.resume(start.position())) {
            applier.apply(List.of(), start.at(link.position()));
            log.info("Following {} after a partial resync", start.address());
        } else {
            fullSync(applier);
        }
        state = State.CONNECTED;
        while (true) {
            owner.heard();
            link.acknowledge();
            apply(applier, link.next());
        }
    }

    private void fullSync(SourceApplier applier) throws IOException {
        state = State.SYNC;
        log.info("A full sync from {} begins", start.address());
        Path file = owner.snapshotFile();
        try {
            link.saveSnapshot(file);
            new SourceSnapshot(parts.node().get().databases(), applier, link).load(file, libraries);
        } finally {
            Files.deleteIfExists(file);
        }
        log.info("Following {} after a full sync", start.address());
    }

    private void apply(SourceApplier applier, List<SourceCommand> unit) throws IOException {
        List<SourceCommand> writes = new ArrayList<>();
        List<SourceCommand> functions = new ArrayList<>();
        List<SourceCommand> messages = new ArrayList<>();
        RenamedCommands renamed = parts.node().get().commands().renamed();
        for (SourceCommand sent : unit) {
            SourceCommand command = new SourceCommand(sent.database(), renamed.fromLog(sent.arguments()));
            (command.isMessage() ? messages : command.name().equals("FUNCTION") ? functions : writes).add(command);
        }
        applier.check(writes);
        for (SourceCommand command : functions) {
            if (isObsolete()) {
                throw new CancellationException();
            }
            libraries.apply(command);
        }
        applier.apply(writes, start.at(link.position()));
        for (SourceCommand message : messages) {
            if (message.name().equals("PUBLISH")) {
                parts.broker().publish(message.argument(1), message.argument(2));
            } else {
                parts.broker().publishShard(message.argument(1), message.argument(2));
            }
        }
    }

    /** A part of a full sync is removed, since it must not look like the data of the source. */
    private void halt(SourceApplier applier, String reason) throws UnfollowableException {
        state = State.CONNECT;
        Source halted = start.halted(reason);
        log.error(
                "Following {} has stopped until the next REPLICAOF: {}",
                start.address(),
                parts.config().get(Config.HIDE_USER_DATA) ? "see master_link_error in INFO" : halted.failure());
        applier.apply(applier.source().stage() == Source.Stage.LOADING ? SourceSnapshot.FLUSH : List.of(), halted);
    }
}
