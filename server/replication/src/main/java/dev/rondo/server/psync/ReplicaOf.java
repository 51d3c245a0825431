package dev.rondo.server.psync;

import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.net.Endpoint;
import dev.rondo.server.net.tls.ClientTls;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * REPLICAOF: makes a single or replicated server follow a Redis or Valkey. The {@link Source} is a part of the data.
 * Whichever node is the primary keeps a {@link SourceSession} for it. Thread-safe.
 */
public final class ReplicaOf implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ReplicaOf.class);
    public static final long TICK_MS = 100;
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final byte[] REPLICAOF = Ascii.bytes("REPLICAOF");
    private static final byte[] STATE = Ascii.bytes("STATE");

    /** What following needs of the node. */
    public interface Host {
        /** The term in which this node is the primary; 0 if it is not. */
        long term();

        /**
         * Whether the source is kept in a replicated log, so that the next primary knows it, and not in a directive.
         */
        boolean replicatesSource();

        /** The port for clients. */
        int port();

        /** Reads the files for {@code tls-replication}; null without TLS. */
        @Nullable ClientTls tls() throws IOException;
    }

    private final NodeRuntime runtime;
    private final NodeParts parts;
    private final Host host;
    private final ReplicaFeed feed;
    private final Path snapshotFile;

    private final RateLimitedWarning failures;
    private volatile @Nullable SourceSession session; // changed under the monitor of this
    private volatile String lastFailure = "";
    private volatile long heardAtNs;
    private long nextAttemptNs; // guarded by this
    private boolean isClosed; // guarded by this

    /** @param folder the data folder of the node */
    public ReplicaOf(NodeParts parts, Host host, ReplicaFeed feed, Path folder) {
        this.runtime = parts.runtime();
        this.failures = new RateLimitedWarning(runtime, log, "The link to the source has failed");
        this.heardAtNs = runtime.nanoTime();
        this.nextAttemptNs = runtime.nanoTime();
        this.parts = parts;
        this.host = host;
        this.feed = feed;
        this.snapshotFile = folder.resolve("temp-replicaof.rdb");
    }

    private @Nullable Source source() {
        return Source.parse(parts.node().get().databases().source());
    }

    /** Applies the directive replicaof to a single server that has loaded its files, and takes no writes yet. */
    public static void beginAsConfigured(Config config, Databases databases) {
        String[] address = config.get(Config.REPLICA_OF).split(" ", -1);
        if (address.length == 2) {
            Source source = new Source(
                    Source.Stage.FOLLOWING, address[0], Integer.parseInt(address[1]), StreamPosition.NONE, "");
            databases.source(source.text());
            log.info("replicaof {}: this server refuses the writes of clients", source.address());
        }
    }

    // ---- the command, which runs between scripts ----

    /** Begins to follow a server. Returns false if this server follows it already. */
    public boolean follow(Call call, String sourceHost, int port) {
        Source present = source();
        StreamPosition position = present == null ? StreamPosition.NONE : present.position();
        Source next = new Source(Source.Stage.FOLLOWING, sourceHost, port, position, "");
        if (next.equals(present)) {
            return false;
        }
        feed.dropAll("this server now follows another one");
        change(call, next);
        Dispatcher.unblockWriters(parts.node().get(), client -> true);
        log.info("REPLICAOF {}: this server refuses the writes of clients", next.address());
        return true;
    }

    /** REPLICAOF NO ONE. */
    public void end(Call call) {
        Source present = source();
        if (present != null) {
            change(call, null);
            log.info(
                    "REPLICAOF NO ONE: stopped following {} at offset {}",
                    present.address(),
                    present.position().offset());
            if (parts.config().isGiven(Config.REPLICA_OF)) {
                log.warn("Remove replicaof from the configuration. Otherwise the next start replaces all keys again");
            }
        }
    }

    private void change(Call call, @Nullable Source next) {
        call.servedSlots().in(call.keyspace().slot(0), slot -> {
            record(call, slot, next);
            return slot;
        });
        if (!host.replicatesSource()) {
            parts.config().correct(Config.REPLICA_OF, next == null ? "" : next.host() + " " + next.port());
        }
        lastFailure = "";
        heardAtNs = runtime.nanoTime();
        cancelSession();
    }

    /** Sets the state as a part of the call's commit. An AOF does not get it, because Redis must be able to load it. */
    void record(Call call, Slot locked, @Nullable Source next) {
        String text = next == null ? "" : next.text();
        call.databases().source(text);
        if (host.replicatesSource()) {
            call.effects().propagate(locked, REPLICAOF, STATE, Ascii.bytes(text));
        }
    }

    /** Applies the effect that records the state. */
    public static void replay(Call call) {
        if (!Arrays.equals(call.argument(1), STATE)) {
            throw CommandException.syntax();
        }
        call.databases().source(Ascii.string(call.argument(2)));
    }

    // ---- sessions ----

    /** Called every {@link #TICK_MS}. Starts or ends the session. */
    public synchronized void tick() {
        SourceSession present = session;
        if (present != null && present.isAlive()) {
            if (present.isObsolete()) {
                present.cancel();
            }
            return;
        }
        long term = host.term();
        Source source = term == 0 || isClosed ? null : source();
        if (source != null && source.stage() != Source.Stage.HALTED && runtime.nanoTime() - nextAttemptNs >= 0) {
            nextAttemptNs = runtime.nanoTime() + RETRY_NS;
            SourceSession next = new SourceSession(this, parts, source, term);
            session = next;
            next.start();
        }
    }

    private synchronized @Nullable SourceSession cancelSession() {
        SourceSession present = session;
        if (present != null) {
            present.cancel();
        }
        nextAttemptNs = runtime.nanoTime();
        return present;
    }

    long term() {
        return host.term();
    }

    Path snapshotFile() {
        return snapshotFile;
    }

    void connect(ReplicaLink link, Source to) throws IOException {
        Config config = parts.config();
        link.connect(
                new Endpoint(to.host(), to.port(), host.tls()),
                config.get(Config.MASTER_USER).bytes(),
                config.get(Config.MASTER_AUTH).bytes(),
                host.port(),
                (int) Math.min(Integer.MAX_VALUE, TimeUnit.SECONDS.toMillis(config.get(Config.REPL_TIMEOUT))));
    }

    void heard() {
        heardAtNs = runtime.nanoTime();
    }

    void linkFailed(Source source, @Nullable String reason) {
        lastFailure = Source.printable(String.valueOf(reason));
        failures.happened(source.address() + ", " + lastFailure);
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        SourceSession last = cancelSession();
        if (last != null) {
            last.awaitEnd();
        }
    }

    // ---- ROLE and INFO ----

    private SourceSession.State state() {
        SourceSession present = session;
        return present == null ? SourceSession.State.CONNECT : present.state();
    }

    /** Writes the reply of ROLE, if this server follows another one. Returns whether it does. */
    boolean writeRole(ReplyWriter reply) {
        Source source = source();
        if (source == null) {
            return false;
        }
        SourceSession.State state = state();
        reply.array(5);
        reply.bulk("slave");
        reply.bulk(source.host());
        reply.integer(source.port());
        reply.bulk(state.name().toLowerCase(Locale.ROOT));
        reply.integer(state == SourceSession.State.CONNECTED ? source.position().offset() : -1);
        return true;
    }

    /** Writes INFO replication, if this server follows another one. Returns whether it does. */
    boolean writeInfo(InfoText text, long groupOffset, List<ReplicaStatus> members) {
        SourceSession.State state = state();
        Source source = source();
        if (source == null) {
            return false;
        }
        boolean isUp = state == SourceSession.State.CONNECTED;
        boolean isHalted = source.stage() == Source.Stage.HALTED;
        long silentSeconds = TimeUnit.NANOSECONDS.toSeconds(runtime.nanoTime() - heardAtNs);
        long offset = Math.max(0, source.position().offset());
        text.field("role", "slave")
                .field("master_host", source.host())
                .field("master_port", source.port())
                .field("master_link_status", isUp ? "up" : "down")
                .field("master_last_io_seconds_ago", isUp ? silentSeconds : -1)
                .field("master_sync_in_progress", state == SourceSession.State.SYNC)
                .field("slave_read_repl_offset", offset)
                .field("slave_repl_offset", offset);
        if (!isUp) {
            text.field("master_link_down_since_seconds", silentSeconds)
                    .field("master_link_error", isHalted ? source.failure() : lastFailure);
        }
        text.field("master_link_halted", isHalted)
                .field("master_link_failures", failures.count())
                .field("slave_priority", 0) // the sentinels of the source must not promote this server
                .field("slave_read_only", true)
                .field("replica_announced", false);
        PrimaryRole.writeReplicas(
                text,
                members.stream()
                        .map(member -> member.movedBy(offset - groupOffset))
                        .toList());
        PrimaryRole.writeStream(text, false, source.position().replicationId(), offset);
        return true;
    }
}
