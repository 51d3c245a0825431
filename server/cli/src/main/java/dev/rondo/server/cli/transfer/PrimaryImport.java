package dev.rondo.server.cli.transfer;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.net.Endpoint;
import dev.rondo.server.psync.ReplicaLink;
import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.psync.StreamPosition;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;

/**
 * Copies one running redis-server while its clients write. First copies everything that it had at one moment. Then
 * passes on its replication stream. For one thread.
 */
final class PrimaryImport implements AutoCloseable {
    private static final int TIMEOUT_MS = 60_000;
    private static final long MAX_SPOOL_BYTES = 4L << 30;
    private static final int PAGE = 500;
    private static final Pattern OFFSET = Pattern.compile("master_repl_offset:(\\d+)");

    private static final Pattern DATABASE = Pattern.compile("db(\\d+):keys=(\\d+)");

    private final Remote source;
    private final boolean isInCluster;
    private final KeyCopier target;
    private final StreamImport stream;
    private final int shard;
    private final ReplicaLink link = new ReplicaLink(NodeRuntime.system());
    private final Spool spool = new Spool(MAX_SPOOL_BYTES);
    private final Map<Integer, RedisClient> databases = new HashMap<>();
    private @Nullable Path snapshot;
    private volatile boolean isCancelled;

    /**
     * @param shard the number of the server among the primaries. Only the functions of the first one are copied
     */
    PrimaryImport(Remote source, boolean isInCluster, KeyCopier target, StreamImport stream, int shard)
            throws IOException {
        this.source = source;
        this.isInCluster = isInCluster;
        this.target = target;
        this.stream = stream;
        this.shard = shard;
    }

    /** Connects as a replica. Returns false if the server begins a full sync. */
    private boolean connect(StreamPosition from) throws IOException {
        link.connect(
                new Endpoint(address().getHost(), address().getPort(), source.tls()),
                Objects.toString(source.user(), "").getBytes(StandardCharsets.UTF_8),
                Objects.toString(source.password(), "").getBytes(StandardCharsets.UTF_8),
                0,
                TIMEOUT_MS);
        return link.resume(from);
    }

    /**
     * Goes on with the node that has taken over from this primary.
     *
     * @throws IOException if the node does not have all changes that this primary has sent
     */
    PrimaryImport continueAt(Remote successor) throws IOException {
        link.close();
        for (List<SourceCommand> rest = nextIfAny(); rest != null; rest = nextIfAny()) {
            stream.apply(shard, rest);
        }
        PrimaryImport next = new PrimaryImport(successor, isInCluster, target, stream, shard);
        try {
            if (!next.connect(link.position())) {
                throw new IOException("this node took over, but lacks a part of the changes before the failover");
            }
        } catch (IOException e) {
            next.close();
            throw e;
        }
        next.link.readThrough(next.spool::fillFrom);
        close();
        return next;
    }

    /** Reads from the spool of a closed link; null at its end. */
    private @Nullable List<SourceCommand> nextIfAny() {
        try {
            return link.next();
        } catch (IOException e) {
            return null; // the successor sends the rest
        }
    }

    /** Whether the server was a replica of this one, and has taken over from it. */
    boolean isSucceededBy(Remote other) {
        try (RedisClient client = other.server(0)) {
            return client.info("replication")
                    .contains("master_replid2:" + link.position().replicationId());
        }
    }

    /** Makes the copy fail soon. For any thread. */
    void cancel() {
        isCancelled = true;
        link.close();
    }

    private void checkNotCancelled() {
        if (isCancelled) {
            throw new CancellationException();
        }
    }

    HostAndPort address() {
        return source.address();
    }

    private RedisClient from(int database) {
        return databases.computeIfAbsent(database, source::server);
    }

    private static long number(Pattern field, String info) throws IOException {
        Matcher matcher = field.matcher(info);
        if (!matcher.find()) {
            throw new IOException(
                    "the source does not say its " + field.pattern().replaceAll(":.*", ""));
        }
        return Long.parseLong(matcher.group(1));
    }

    /** Stores everything that the source had when this method was called, and adds it to the demand. */
    void receive(Demand demand) throws IOException, RdbFormatException {
        snapshot = Files.createTempFile("rondo-import-", ".rdb"); // only its owner can read it
        snapshot.toFile().deleteOnExit(); // after Ctrl-C
        connect(StreamPosition.NONE);
        link.saveSnapshot(snapshot);
        link.readThrough(spool::fillFrom);
        stream.selection().survey(snapshot, new RdbFileReader.Visitor() {
            @Override
            public void database(int number) {
                demand.database(number);
            }

            @Override
            public void key(byte[] key, Object value, long expireAtMs) {
                checkNotCancelled();
                demand.key(key, value, HeldExpiries.hold(expireAtMs));
            }
        });
    }

    /** Copies what was received. Returns its number of bytes. */
    long copyAll() throws IOException, RdbFormatException {
        Path file = requireNonNull(snapshot);
        long bytes = Files.size(file);
        stream.selection().read(file, new Snapshot());
        target.finish();
        Files.delete(file);
        return bytes;
    }

    /** Passes the content of the RDB file to the target. */
    private final class Snapshot implements RdbFileReader.Visitor {
        @Override
        public void aux(String name, byte[] value) {
            link.snapshotHas(name, value);
        }

        @Override
        public void function(byte[] code) {
            if (shard == 0) {
                target.function(code);
            }
        }

        @Override
        public void database(int number) {
            target.database(number);
        }

        @Override
        public void key(byte[] key, Object value, long expireAtMs) {
            checkNotCancelled();
            stream.noteSender(shard, key);
            stream.holdFields(value);
            target.key(key, value, HeldExpiries.hold(expireAtMs));
        }
    }

    /** Copies all changes that the source had made when this method was called. */
    void catchUp() throws IOException {
        String state = from(0).info("replication");
        if (!state.contains("role:master")) { // it could lack writes, and a cluster's replica serves no keys
            throw new IOException(
                    !isInCluster
                            ? "the source is a replica; name its primary"
                            : "this node is no primary any more, after a failover");
        }
        long end = number(OFFSET, state);
        if (!state.contains("master_replid:" + link.position().replicationId())) {
            throw new IOException("the source has restarted, or had a failover");
        }
        while (link.position().offset() < end) {
            checkNotCancelled();
            stream.apply(shard, link.next());
        }
        stream.flush();
    }

    /**
     * Looks for keys that the target does not have. Nobody may write to the source meanwhile.
     *
     * @return the number of selected keys in the source
     */
    long findMissing(KeyCopier copy, Consumer<byte[]> found) {
        long keys = 0;
        Matcher existing = DATABASE.matcher(from(0).info("keyspace"));
        while (existing.find()) {
            int number = Integer.parseInt(existing.group(1));
            DatabaseMap chosen = stream.selection().databases();
            if (!chosen.includes(number)) {
                continue;
            }
            keys += Long.parseLong(existing.group(2));
            copy.database(chosen.targetOf(number));
            try (UnifiedJedis owner = !isInCluster ? source.server(number) : source.cluster(number)) {
                keys -= findMissing(from(number), owner, copy, found);
            }
        }
        return keys;
    }

    /** Returns the number of keys that were skipped on purpose. */
    private long findMissing(RedisClient client, UnifiedJedis owner, KeyCopier copy, Consumer<byte[]> found) {
        long skipped = 0;
        byte[] cursor = ScanParams.SCAN_POINTER_START_BINARY;
        do {
            ScanResult<byte[]> page = client.scan(cursor, new ScanParams().count(PAGE));
            for (byte[] key : copy.missing(page.getResult())) {
                String type = owner.type(key);
                if (stream.selection().skipsType(type)) {
                    skipped++;
                } else if (!type.equals("none")) { // it has not expired
                    found.accept(key);
                }
            }
            cursor = page.getCursorAsBytes();
        } while (!Ascii.string(cursor).equals(ScanParams.SCAN_POINTER_START));
        return skipped;
    }

    @Override
    public void close() throws IOException {
        databases.values().forEach(RedisClient::close);
        link.close();
        spool.close();
        if (snapshot != null) {
            Files.deleteIfExists(snapshot);
        }
    }
}
