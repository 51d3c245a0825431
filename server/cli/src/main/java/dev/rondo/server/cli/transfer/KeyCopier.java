package dev.rondo.server.cli.transfer;

import dev.rondo.server.persistence.snapshot.ImportingSlots;
import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.psync.StagedRestore;
import dev.rondo.server.psync.UnfollowableException;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Response;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisClusterException;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.exceptions.JedisRedirectionException;
import redis.clients.jedis.params.RestoreParams;

/**
 * Writes the contents of an RDB file to a server or cluster, with RESTORE in batches. All methods throw a {@link
 * redis.clients.jedis.exceptions.JedisException} if the server refuses something or the connection fails. Then the
 * import can start again. For one thread.
 */
final class KeyCopier implements RdbFileReader.Visitor, AutoCloseable {
    private static final int MAX_BATCH_KEYS = 1000;
    private static final int MAX_BATCH_BYTES = 8 << 20;
    private static final int MAX_ATTEMPTS = 10;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A key that was sent. */
    private record Sent(byte[] key, long expireAtMs, byte[] payload, Response<?> reply) {}

    private final long startNs = System.nanoTime();
    private final Remote target;
    private final boolean replaces;
    private final boolean isCluster;
    private final boolean takesPieces;
    private final Map<Integer, UnifiedJedis> clients = new HashMap<>(); // a file can return to a database often
    private final ImportingSlots importing = new ImportingSlots();
    private int database;
    private UnifiedJedis client;
    private AbstractPipeline pipeline;
    private final List<Sent> batch = new ArrayList<>();
    private int batchBytes;

    long keys;
    long libraries;
    long expired;
    /** Number of keys and libraries that existed and were not replaced. */
    long kept;

    KeyCopier(Remote target, boolean replaces) {
        this.target = target;
        this.replaces = replaces;
        this.isCluster = target.isCluster();
        this.takesPieces = target.isRondo();
        this.client = clientOf(0);
        this.pipeline = client.pipelined();
    }

    /** Seconds since this object was made. */
    double seconds() {
        return (System.nanoTime() - startNs) / 1e9;
    }

    private UnifiedJedis clientOf(int number) {
        return clients.computeIfAbsent(number, this::connect);
    }

    private UnifiedJedis connect(int number) {
        if (number != 0) {
            checkDatabase(number);
        }
        return isCluster ? target.cluster(number) : target.server(number);
    }

    /**
     * Fails with the reason if the target has no such database. A cluster client would only say that it finds no node.
     */
    void checkDatabase(int number) {
        try (UnifiedJedis probe = target.server(number)) {
            probe.info("cluster");
        } catch (JedisDataException e) {
            throw new JedisDataException(
                    "there are keys in database " + number + ", and the target says: " + e.getMessage());
        }
    }

    @Override
    public void importingSlots(int first, int last) {
        importing.add(first, last);
    }

    @Override
    public void function(byte[] code) {
        try {
            if (replaces) {
                client.functionLoadReplace(code);
            } else {
                client.functionLoad(code);
            }
            libraries++;
        } catch (JedisException e) { // the client of a cluster wraps the errors of the nodes
            if (replaces || !Remote.reason(e).matches("ERR Library '.*' already exists")) {
                throw e;
            }
            kept++;
        }
    }

    @Override
    public void database(int number) {
        if (number == database) {
            return;
        }
        finish();
        client = clientOf(number);
        database = number;
        pipeline.close();
        pipeline = client.pipelined();
    }

    @Override
    public void key(byte[] key, Object value, long expireAtMs) {
        if (importing.contains(key)) {
            return;
        }
        if (expireAtMs >= 0 && expireAtMs <= System.currentTimeMillis()) {
            expired++;
            return;
        }
        if (takesPieces && StagedRestore.isNeededFor(key, value)) {
            finish();
            pipeline.close(); // the pieces use its connection, and so replace it if it breaks
            try {
                count(key, () -> restoreInPieces(key, value, expireAtMs));
            } finally {
                pipeline = client.pipelined();
            }
        } else {
            restore(key, expireAtMs, DumpPayload.of(value));
        }
    }

    private void restoreInPieces(byte[] key, Object value, long expireAtMs) {
        if (!replaces && repeating(() -> client.exists(key))) { // the target may have no room for a second copy
            throw new JedisDataException("BUSYKEY");
        }
        StagedRestore staged = new StagedRestore("restore", database, key, this::runWithRetries);
        try {
            staged.stage(value);
            runWithRetries(staged.restore(expireAtMs, replaces));
        } catch (JedisException e) {
            try {
                run(staged.cleanUp());
            } catch (JedisException second) {
                e.addSuppressed(second); // the pieces expire
            }
            throw e;
        }
        runWithRetries(staged.cleanUp());
    }

    /** Goes on after a lost connection only with a request that would notice if a failover had lost writes. */
    private void runWithRetries(SourceCommand request) {
        if (!StagedRestore.needsEarlierPieces(request)) {
            repeating(() -> run(request));
            return;
        }
        try {
            TargetRetry.run("its pieces were refused", () -> repeating(() -> run(request)));
        } catch (UnfollowableException e) {
            throw new JedisDataException(String.valueOf(e.getMessage()));
        }
    }

    /** Runs a request of a {@link StagedRestore} on the node that has its slot. */
    private Object run(SourceCommand request) {
        CommandArguments arguments = new CommandArguments(() -> request.argument(0));
        int stagingAt = request.name().equals("DEL") ? 1 : 2;
        for (int i = 1; i < request.arguments().length; i++) {
            if (i == stagingAt) {
                arguments.key(request.argument(i));
            } else {
                arguments.add(request.argument(i));
            }
        }
        return client.executeCommand(arguments);
    }

    /**
     * Writes a key.
     *
     * @param expireAtMs Unix time in milliseconds, or a negative number for none
     * @param payload the value, as DUMP returns it
     */
    void restore(byte[] key, long expireAtMs, byte[] payload) {
        long atMs = Math.max(0, expireAtMs);
        send(new Sent(key, atMs, payload, pipeline.restore(key, atMs, payload, parameters())));
    }

    /** Does nothing if the library is gone already. */
    void deleteLibrary(byte[] name) {
        try {
            client.functionDelete(name);
        } catch (JedisException e) {
            if (!Remote.reason(e).equals("ERR Library not found")) {
                throw e;
            }
        }
    }

    void deleteLibraries() {
        client.functionFlush();
    }

    /** Returns those keys that the present database of the target does not have. */
    List<byte[]> missing(List<byte[]> names) {
        finish();
        List<Response<Boolean>> replies = new ArrayList<>();
        names.forEach(name -> replies.add(pipeline.exists(name)));
        pipeline.sync();
        List<byte[]> missing = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            if (!exists(names.get(i), replies.get(i))) {
                missing.add(names.get(i));
            }
        }
        return missing;
    }

    private boolean exists(byte[] name, Response<Boolean> reply) {
        try {
            return reply.get();
        } catch (JedisRedirectionException e) {
            return client.exists(name);
        }
    }

    private void send(Sent sent) {
        batch.add(sent);
        batchBytes += sent.payload.length;
        if (batch.size() == MAX_BATCH_KEYS || batchBytes >= MAX_BATCH_BYTES) {
            finish();
        }
    }

    private RestoreParams parameters() {
        RestoreParams parameters = RestoreParams.restoreParams().absTtl();
        return replaces ? parameters.replace() : parameters;
    }

    /** Waits until the server has accepted everything that was sent. */
    void finish() {
        if (batch.isEmpty()) {
            return;
        }
        pipeline.sync();
        batch.forEach(this::confirm);
        batch.clear();
        batchBytes = 0;
        pipeline.close(); // a new one gets working connections after a node has died
        pipeline = client.pipelined();
    }

    /** After a failure, waits for the keys that are on their way. Ignores their errors. */
    void drain() {
        try {
            pipeline.sync();
        } catch (JedisException e) {
            // The connection is lost, and the caller reports the first failure.
        }
    }

    private void confirm(Sent sent) {
        count(sent.key, () -> {
            try {
                sent.reply.get();
            } catch (JedisRedirectionException
                    | JedisClusterException
                    | JedisConnectionException
                    | IllegalStateException e) {
                // A pipeline does not follow slots that move, and has no replies of a node that dies.
                sendAgain(sent);
            } catch (JedisDataException e) {
                requireUnconfirmed(e);
                sendAgain(sent);
            }
        });
    }

    /** Counts a key as copied or as kept. */
    private void count(byte[] key, Runnable write) {
        try {
            write.run();
            keys++;
        } catch (JedisDataException e) {
            if (!String.valueOf(e.getMessage()).startsWith("BUSYKEY")) {
                throw new JedisDataException("the key '" + Ascii.string(key) + "': " + e.getMessage());
            }
            kept++;
        }
    }

    /** Throws the error, unless it only says that other nodes have not confirmed the write. */
    private static void requireUnconfirmed(JedisDataException error) {
        if (!String.valueOf(error.getMessage()).matches("(NOQUORUM|NOREPLICAS|CLUSTERDOWN|TRYAGAIN) .*")) {
            throw error;
        }
    }

    private void sendAgain(Sent sent) {
        repeating(() -> client.restore(sent.key, sent.expireAtMs, sent.payload, parameters()));
    }

    private static <T> T repeating(Supplier<T> request) {
        for (int attempt = 1; attempt < MAX_ATTEMPTS; attempt++) {
            try {
                return request.get();
            } catch (JedisDataException e) {
                requireUnconfirmed(e);
                LockSupport.parkNanos(RETRY_NS);
            }
        }
        return request.get();
    }

    @Override
    public void close() {
        pipeline.close();
        clients.values().forEach(UnifiedJedis::close);
    }
}
