package dev.rondo.server.cli.transfer;

import dev.rondo.server.metrics.Version;
import dev.rondo.server.rdb.FunctionPayload;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.Response;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.exceptions.JedisRedirectionException;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;
import redis.clients.jedis.util.JedisClusterCRC16;

/**
 * Reads all keys of a server or cluster with DUMP, and writes each of them once. redis-server refuses a file with the
 * same key twice. For one thread.
 *
 * <ul>
 *   <li>On a cluster, it asks the primary of each slot for the slot's keys. Slots may move meanwhile.
 *   <li>On a server, SCAN can return a key twice. So it remembers the names of the keys.
 * </ul>
 */
final class KeyCollector {
    private static final int PAGE = 500;
    private static final int MAX_ATTEMPTS = 100;
    private static final Pattern DATABASE = Pattern.compile("db(\\d+):keys=(\\d+),expires=(\\d+)");
    private final Remote source;
    private final RdbFileWriter writer;
    private final DumpReader reader = new DumpReader(true);
    private long keys;
    private long libraries;

    KeyCollector(Remote source, RdbFileWriter writer) {
        this.source = source;
        this.writer = writer;
    }

    long keys() {
        return keys;
    }

    long libraries() {
        return libraries;
    }

    /** Writes everything but the end of the file. */
    void collect() throws IOException {
        writer.aux("redis-ver", Version.REDIS);
        writer.aux("redis-bits", "64");
        writer.aux("ctime", Long.toString(System.currentTimeMillis() / 1000));
        if (source.isCluster()) {
            try (RedisClusterClient client = source.cluster()) {
                functions(client);
                writer.database(0, client.dbSize(), 0);
                byte[][] names = namesInSlots();
                for (int slot = 0; slot < names.length; slot++) {
                    slot(client, slot, names[slot]);
                }
            }
        } else {
            try (RedisClient client = source.server(0)) {
                functions(client);
                databases(client.info("keyspace"));
            }
        }
    }

    private void functions(UnifiedJedis client) throws IOException {
        try {
            for (byte[] code : FunctionPayload.parse(client.functionDump())) {
                writer.function(code);
                libraries++;
            }
        } catch (FunctionPayload.FormatException e) {
            throw new IOException("the functions can't be read: " + e.getMessage(), e);
        }
    }

    // ---- a server ----

    private void databases(String info) throws IOException {
        Matcher databases = DATABASE.matcher(info);
        while (databases.find()) {
            int number = Integer.parseInt(databases.group(1));
            writer.database(number, Long.parseLong(databases.group(2)), Long.parseLong(databases.group(3)));
            try (RedisClient client = source.server(number);
                    Connection connection = client.getPool().getResource()) {
                database(client, connection);
            }
        }
    }

    private void database(RedisClient client, Connection connection) throws IOException {
        Set<String> seen = new HashSet<>();
        byte[] cursor = ScanParams.SCAN_POINTER_START_BINARY;
        do {
            ScanResult<byte[]> page = client.scan(cursor, new ScanParams().count(PAGE));
            List<byte[]> fresh = new ArrayList<>();
            for (byte[] key : page.getResult()) {
                if (seen.add(Ascii.string(key))) {
                    fresh.add(key);
                }
            }
            copy(client, connection, fresh);
            cursor = page.getCursorAsBytes();
        } while (!Ascii.string(cursor).equals(ScanParams.SCAN_POINTER_START));
    }

    // ---- a cluster ----

    /** A name of a key in each slot. With it, a node can be asked whether it serves the slot. */
    private static byte[][] namesInSlots() {
        byte[][] names = new byte[Protocol.CLUSTER_HASHSLOTS][];
        int missing = names.length;
        for (int i = 0; missing > 0; i++) {
            byte[] name = Ascii.bytes(Integer.toString(i));
            int slot = JedisClusterCRC16.getSlot(name);
            if (names[slot] == null) {
                names[slot] = name;
                missing--;
            }
        }
        return names;
    }

    private void slot(RedisClusterClient client, int slot, byte[] name) throws IOException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            client.exists(name); // follows the slot, so that the next connection is the right one
            try (Connection connection = client.getConnectionFromSlot(slot)) {
                List<byte[]> found = keysInSlot(connection, slot, name);
                if (found != null) {
                    copy(client, connection, found);
                    return;
                }
            }
        }
        throw new JedisException("slot " + slot + " moves on and on");
    }

    /** Returns the keys of a slot; null if the node does not serve the slot, so that it may not have all of them. */
    private static @Nullable List<byte[]> keysInSlot(Connection connection, int slot, byte[] name) {
        Pipeline pipeline = new Pipeline(connection);
        Response<Boolean> before = pipeline.exists(name);
        Response<Object> found = pipeline.sendCommand(
                Protocol.Command.CLUSTER, "GETKEYSINSLOT", Integer.toString(slot), Integer.toString(Integer.MAX_VALUE));
        Response<Boolean> after = pipeline.exists(name);
        pipeline.sync();
        try {
            before.get();
            after.get();
        } catch (JedisRedirectionException e) {
            return null;
        }
        List<byte[]> keys = new ArrayList<>();
        for (Object key : (List<?>) found.get()) {
            keys.add((byte[]) key);
        }
        return keys;
    }

    /** Writes the keys that still exist. */
    private void copy(UnifiedJedis client, Connection connection, List<byte[]> names) throws IOException {
        reader.read(new Pipeline(connection), client, names, (name, expireAtMs, payload) -> {
            if (payload != null) {
                writer.key(name, expireAtMs, payload, BuiltIns.TYPES);
                keys++;
            }
        });
    }
}
