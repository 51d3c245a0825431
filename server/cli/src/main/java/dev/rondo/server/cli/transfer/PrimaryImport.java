package dev.rondo.server.cli.transfer;

import dev.rondo.server.rdb.FunctionPayload;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;

/**
 * Copies one running redis-server while its clients write. First copies everything that it had at one moment. Then
 * copies each key that was changed since, in its present state. So any command can be followed, also one with keys of
 * several slots. For one thread.
 *
 * <p>If the server is a primary of a cluster, the present state comes from the primary that has the key now. So slots
 * may move between primaries that are all followed.
 */
final class PrimaryImport implements AutoCloseable {
    private static final int PAUSE_MS = 20;
    private static final int PAGE = 500;
    private static final Pattern OFFSET = Pattern.compile("master_repl_offset:(\\d+)");
    private static final Pattern VERSION = Pattern.compile("redis_version:(\\d+)");
    private static final Pattern DATABASE = Pattern.compile("db(\\d+):keys=(\\d+)");
    /** The first version with PEXPIRETIME. */
    private static final int VERSION_WITH_EXPIRY_TIMES = 7;

    private final Remote source;
    private final @Nullable UnifiedJedis cluster; // null if the server is in none
    private final KeyCopier target;
    private final boolean hasFunctions;
    private final UnaryOperator<byte[][]> keysOf;
    private final ReplicaLink link;
    private final Map<Integer, RedisClient> databases = new HashMap<>();
    private final DumpReader reader;

    /**
     * Connects to both sides.
     *
     * @param cluster a client of the cluster that the server belongs to; null if it is in none
     * @param hasFunctions whether to copy the functions, too. All primaries of a cluster have the same
     * @param keysOf returns the keys of a command
     */
    PrimaryImport(
            Remote source,
            @Nullable UnifiedJedis cluster,
            KeyCopier target,
            boolean hasFunctions,
            UnaryOperator<byte[][]> keysOf)
            throws IOException {
        this.source = source;
        this.cluster = cluster;
        this.target = target;
        this.hasFunctions = hasFunctions;
        this.keysOf = keysOf;
        this.reader = new DumpReader(number(VERSION, from(0).info("server")) >= VERSION_WITH_EXPIRY_TIMES);
        this.link = new ReplicaLink(source, keysOf);
    }

    /**
     * Goes on with the node that has taken over from a lost primary.
     *
     * @throws IOException if the node does not have all changes that the lost primary has reported
     */
    PrimaryImport(Remote successor, PrimaryImport lost) throws IOException, InterruptedException {
        this.source = successor;
        this.cluster = lost.cluster;
        this.target = lost.target;
        this.hasFunctions = lost.hasFunctions;
        this.reader = lost.reader;
        this.link = new ReplicaLink(successor, lost.keysOf);
        this.keysOf = lost.keysOf;
        try {
            link.resume(lost.link);
        } catch (IOException | RuntimeException e) {
            link.close();
            throw e;
        }
        lost.close();
    }

    /** Whether the server was a replica of this one, and has taken over from it. */
    boolean isSucceededBy(Remote other) {
        try (RedisClient client = other.server(0)) {
            return client.info("replication").contains("master_replid2:" + link.history());
        }
    }

    /** Whether the import can go on with a successor of this server. */
    boolean canBeResumed() {
        return link.canBeResumed();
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

    /** Copies everything that the source had when this method was called. Returns the number of bytes it has sent. */
    long copyAll() throws IOException, RdbFormatException {
        Path file = Files.createTempFile("rondo-import-", ".rdb"); // only its owner can read it
        file.toFile().deleteOnExit(); // after Ctrl-C
        try {
            link.save(file);
            link.follow();
            long bytes = Files.size(file);
            try (InputStream content = Files.newInputStream(file)) {
                RdbFileReader.read(content, bytes, BuiltIns.TYPES, hasFunctions ? target : new OnlyKeys(target));
            }
            target.finish();
            return bytes;
        } finally {
            Files.delete(file);
        }
    }

    /** Leaves out the functions. */
    private record OnlyKeys(KeyCopier target) implements RdbFileReader.Visitor {
        @Override
        public void database(int number) {
            target.database(number);
        }

        @Override
        public void key(byte[] key, Object value, long expireAtMs) {
            target.key(key, value, expireAtMs);
        }
    }

    /** Copies all changes that the source had made when this method was called. */
    void catchUp() throws IOException, InterruptedException {
        String state = from(0).info("replication");
        if (!state.contains("role:master")) { // it could lack writes, and a cluster's replica serves no keys
            throw new IOException(
                    cluster == null
                            ? "the source is a replica; name its primary"
                            : "this node is no primary any more, after a failover");
        }
        long end = number(OFFSET, state);
        while (true) {
            boolean isLast = link.offset() >= end; // before the changes are taken
            long count = copyChanges();
            if (isLast) {
                return;
            }
            if (count == 0) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
            }
        }
    }

    private long copyChanges() throws IOException {
        long count = 0;
        Map<Integer, Set<String>> changed = link.takeChanged();
        if (link.takeFunctionsChanged() && hasFunctions) { // first, as a key may have been written after them
            copyFunctions();
        }
        for (Map.Entry<Integer, Set<String>> each : changed.entrySet()) {
            target.database(each.getKey());
            copy(from(each.getKey()), each.getValue());
            target.finish();
            count += each.getValue().size();
        }
        return count;
    }

    private void copy(RedisClient client, Collection<String> names) throws IOException {
        List<byte[]> keys = names.stream().map(Ascii::bytes).toList();
        try (Pipeline pipeline = client.pipelined()) {
            reader.read(pipeline, cluster, keys, (name, expireAtMs, payload) -> {
                if (payload == null) {
                    target.remove(name);
                } else {
                    target.restore(name, expireAtMs, payload);
                }
            });
        }
    }

    private void copyFunctions() throws IOException {
        try {
            FunctionPayload.parse(from(0).functionDump()).forEach(target::function);
        } catch (FunctionPayload.FormatException e) {
            throw new IOException("the functions can't be read: " + e.getMessage(), e);
        }
    }

    /**
     * Looks for keys that the target does not have. Nobody may write to the source meanwhile.
     *
     * @return the number of keys in the source
     */
    long findMissing(Consumer<byte[]> found) {
        long keys = 0;
        Matcher existing = DATABASE.matcher(from(0).info("keyspace"));
        while (existing.find()) {
            int number = Integer.parseInt(existing.group(1));
            keys += Long.parseLong(existing.group(2));
            target.database(number);
            findMissing(from(number), found);
        }
        return keys;
    }

    private void findMissing(RedisClient client, Consumer<byte[]> found) {
        UnifiedJedis owner = cluster == null ? client : cluster;
        byte[] cursor = ScanParams.SCAN_POINTER_START_BINARY;
        do {
            ScanResult<byte[]> page = client.scan(cursor, new ScanParams().count(PAGE));
            for (byte[] key : target.missing(page.getResult())) {
                if (owner.exists(key)) { // it has not expired
                    found.accept(key);
                }
            }
            cursor = page.getCursorAsBytes();
        } while (!Ascii.string(cursor).equals(ScanParams.SCAN_POINTER_START));
    }

    @Override
    public void close() throws IOException {
        databases.values().forEach(RedisClient::close);
        link.close();
    }
}
