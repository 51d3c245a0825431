package dev.rondo.server.psync;

import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.backup.node.SnapshotSessions;
import dev.rondo.server.client.Client;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.OutputLimits;
import dev.rondo.server.dispatch.OutputPolicy;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.net.Connection;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.LibraryAnnouncement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a snapshot and then all effects to each redis-server that is a replica of this server. There is no backlog:
 * every new connection gets a full sync. That also removes the writes of a deposed primary from the replica.
 *
 * <p>All replicas get the same stream. One that can't run an effect is disconnected, and gets the result with its next
 * full sync. That is encoded for the replica's {@link Dialect}.
 *
 * <p>Thread-safe. The monitor orders the stream. It is taken under the locks of slots, and nothing waits under it.
 */
public final class ReplicaFeed {
    private static final Logger log = LoggerFactory.getLogger(ReplicaFeed.class);

    private static final int PIECE_OVERHEAD_BYTES = 24;
    /** A replica asks again at once after a full sync has failed. Each attempt would cost a snapshot. */
    private static final long REFUSAL_NS = TimeUnit.SECONDS.toNanos(30);

    private static final byte[] PING = Ascii.bytes("PING");
    private static final byte[] FUNCTION = Ascii.bytes("FUNCTION");

    private record Refusal(String reason, long atNs) {}

    private final NodeRuntime runtime;
    private final Config config;
    private final Databases databases;
    private final LongSupplier term;
    private final StreamEncoder encoder;
    private final Supplier<String> replicationId;
    private final RateLimitedWarning drops;
    private final Map<Connection, Replica> known = new ConcurrentHashMap<>(); // since their first REPLCONF
    private final List<Replica> attached = new CopyOnWriteArrayList<>(); // since the moment of their snapshot
    private final Map<Dialect, Refusal> refusals = new ConcurrentHashMap<>();
    private long offset;
    private long pingedAtNs;

    /**
     * @param commands available before the first write
     * @param term returns the term in which this node is the primary; 0 if it is not
     * @param replicationId only a name, since no replica can continue a stream
     */
    public ReplicaFeed(
            Config config,
            Databases databases,
            Supplier<CommandTable> commands,
            LongSupplier term,
            Supplier<String> replicationId) {
        this.runtime = databases.runtime();
        this.drops = new RateLimitedWarning(runtime, log, "Redis replicas disconnected");
        this.pingedAtNs = runtime.nanoTime();
        this.config = config;
        this.databases = databases;
        this.term = term;
        this.encoder = new StreamEncoder(databases.types(), commands);
        this.replicationId = replicationId;
    }

    // ---- the requests of a replica ----

    private Replica replicaOf(Client client) {
        Connection connection = client.connection();
        Replica present = known.get(connection);
        if (present != null) {
            return present;
        }
        client.pin();
        Replica replica = new Replica(connection);
        known.put(connection, replica);
        connection.whenClosed(() -> {
            known.remove(connection);
            attached.remove(replica);
        });
        return replica;
    }

    public synchronized void listensOn(Client client, int port) {
        replicaOf(client).port = port;
    }

    /** Notes the option "capa" or "version" of REPLCONF. */
    public synchronized void announces(Client client, String option, String value) {
        Replica replica = replicaOf(client);
        replica.acceptsMarks |= value.equalsIgnoreCase("eof"); // it can read a snapshot of unknown length
        replica.dialect = ReplicaDialects.after(replica.dialect, option, value);
    }

    /** Answers PSYNC. */
    public void fullSync(Call call, SnapshotSessions snapshots) {
        Client client = Client.of(call);
        Replica replica = replicaOf(client);
        if (databases.isReadOnly()) { // so no ring of servers can form, in which a full sync would erase all keys
            throw new CommandException("NOMASTERLINK This server is a replica itself; replicate from its primary");
        }
        if (!replica.acceptsMarks || client.isReplica()) {
            throw new CommandException("ERR PSYNC must follow REPLCONF capa eof, once for each connection");
        }
        Refusal refusal = refusals.get(replica.dialect);
        if (refusal != null && runtime.nanoTime() - refusal.atNs < REFUSAL_NS) {
            throw new CommandException("NOMASTERLINK No full sync is possible: " + refusal.reason);
        }
        snapshots.sendSnapshot(call, replica);
        client.becomesReplica();
        new OutputPolicy(config).apply(client);
    }

    /** REPLCONF ACK. The first one says that the replica has loaded the snapshot. */
    public synchronized void acknowledged(Client client, long appliedOffset) {
        Replica replica = replicaOf(client);
        replica.appliedOffset = appliedOffset;
        replica.heardAtNs = runtime.nanoTime();
        List<byte[]> waiting = replica.waiting;
        if (waiting != null) {
            replica.waiting = null;
            waiting.forEach(replica::send);
            log.info("The Redis replica {} is online", client.connection().remoteAddress());
        }
    }

    // ---- the stream ----

    /** Called for each commit, under the locks of its slots. Neither blocks nor fails. */
    public void append(Effects effects) {
        if (attached.isEmpty()) {
            return;
        }
        if (effects.isIncomplete() || effects.isLost()) {
            dropAll("a write was aborted");
        } else {
            send(() -> {
                dropUnable(effects);
                return encoder.encode(effects);
            });
        }
    }

    private void dropUnable(Effects effects) throws RdbFormatException {
        for (Replica replica : attached) {
            String command = encoder.firstUnknown(effects, replica.dialect);
            if (command != null) {
                replica.drop(replica.dialect.label() + " can't run this " + command + ", and needs a full sync");
            }
        }
    }

    /** Sends PUBLISH or SPUBLISH. */
    public void append(String name, byte[] channel, byte[] message) {
        if (!attached.isEmpty()) {
            send(() -> encoder.encode(Ascii.bytes(name), channel, message));
        }
    }

    public void append(LibraryAnnouncement change) {
        if (!attached.isEmpty()) {
            send(() -> change.isDeletion()
                    ? encoder.encode(FUNCTION, Ascii.bytes("DELETE"), Ascii.bytes(change.name()))
                    : encoder.encode(FUNCTION, Ascii.bytes("LOAD"), Ascii.bytes("REPLACE"), change.code()));
        }
    }

    private synchronized void send(Callable<byte[]> encoding) {
        try {
            byte[] piece = encoding.call();
            offset += piece.length;
            attached.forEach(replica -> replica.send(piece));
        } catch (Exception | OutOfMemoryError e) {
            dropAll("a write can't be sent: " + e);
        }
    }

    synchronized void dropAll(String reason) {
        attached.forEach(replica -> replica.drop(reason));
    }

    /** Called ten times a second. Sends pings, and drops the replicas that are silent or have another primary. */
    public synchronized void tick() {
        long nowNs = runtime.nanoTime();
        for (Replica replica : attached) {
            if (replica.syncTerm != term.getAsLong()) {
                replica.drop("this node is no longer the primary");
            } else if (replica.waiting == null && replica.lagSeconds() > config.get(Config.REPL_TIMEOUT)) {
                replica.drop("no ACK within repl-timeout");
            }
        }
        if (!attached.isEmpty()
                && nowNs - pingedAtNs >= TimeUnit.SECONDS.toNanos(config.get(Config.REPL_PING_PERIOD))) {
            pingedAtNs = nowNs;
            send(() -> encoder.encode(PING));
        }
    }

    // ---- ROLE and INFO ----

    String replicationId() {
        return replicationId.get();
    }

    /** The number of bytes in the stream. */
    synchronized long offset() {
        return offset;
    }

    public synchronized List<ReplicaStatus> replicas() {
        return attached.stream().map(Replica::status).toList();
    }

    /** One connection. Guarded by the feed. */
    private final class Replica implements SnapshotSessions.FullSync {
        private final Connection connection;
        private volatile Dialect dialect = Dialect.REDIS_7_4;
        private int port;
        private boolean acceptsMarks;
        private long syncTerm;
        private long snapshotOffset;
        private long appliedOffset;
        private long heardAtNs = runtime.nanoTime();
        private @Nullable List<byte[]> waiting = new ArrayList<>(); // for the end of the full sync; null afterwards
        private long waitingBytes;

        Replica(Connection connection) {
            this.connection = connection;
        }

        @Override
        public void moment() {
            synchronized (ReplicaFeed.this) {
                syncTerm = term.getAsLong();
                snapshotOffset = offset;
                encoder.selectAgain();
                attached.add(this);
                if (syncTerm == 0 || databases.isReadOnly() || !connection.isSocketOpen()) {
                    drop("its full sync could not begin");
                }
            }
        }

        @Override
        public String header() {
            return "+FULLRESYNC " + replicationId() + " " + snapshotOffset + "\r\n";
        }

        @Override
        public Dialect dialect() {
            return dialect;
        }

        @Override
        public void refuse(String reason) {
            synchronized (ReplicaFeed.this) {
                refusals.put(dialect, new Refusal(reason, runtime.nanoTime()));
                drop(config.get(Config.HIDE_USER_DATA) ? "it can't load one of the keys" : reason);
            }
        }

        void send(byte[] piece) {
            if (waiting == null) {
                connection.push(piece, () -> true); // the connection enforces the output limit
                return;
            }
            waiting.add(piece);
            waitingBytes += PIECE_OVERHEAD_BYTES + piece.length;
            long limit = config.get(Config.OUTPUT_LIMITS)
                    .of(OutputLimits.ClientClass.REPLICA)
                    .hardBytes();
            if (limit > 0 && waitingBytes > limit
                    || waitingBytes > databases.memory().policy().maxBacklogBytes()) {
                attached.remove(this);
                long bytes = waitingBytes;
                connection.execute(() -> connection.closeOverLimit(bytes));
            }
        }

        void drop(String reason) {
            attached.remove(this);
            if (connection.isSocketOpen()) {
                connection.close();
                drops.happened(connection.remoteAddress() + ", " + reason);
            }
        }

        long lagSeconds() {
            return TimeUnit.NANOSECONDS.toSeconds(runtime.nanoTime() - heardAtNs);
        }

        ReplicaStatus status() {
            String address = connection.remoteAddress();
            String host = address.substring(0, address.lastIndexOf(':')).replaceAll("[\\[\\]]", "");
            return new ReplicaStatus(host, port, waiting == null, appliedOffset, lagSeconds());
        }
    }
}
