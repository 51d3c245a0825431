package dev.rondo.server.cli.transfer;

import dev.rondo.server.backup.BackupSourceStatus;
import dev.rondo.server.backup.ClusterLinks;
import dev.rondo.server.backup.ClusterLinks.LinkedNode;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.rdb.RdbFileReader;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import redis.clients.jedis.RedisClient;

/** What the keys that it visits need of their target. For one thread. */
final class Demand implements RdbFileReader.Visitor {
    private final String what;
    private final long[] slotBytes = new long[KeySlot.SLOTS];
    private final NavigableSet<Integer> databases = new TreeSet<>();
    private final long nowMs = System.currentTimeMillis();
    private int database;

    /** @param what names the keys in messages */
    Demand(String what) {
        this.what = what;
    }

    @Override
    public void database(int number) {
        database = number;
    }

    @Override
    public void key(byte[] key, Object value, long expireAtMs) {
        databases.add(database);
        if (expireAtMs < 0 || expireAtMs > nowMs) {
            int prefix = Math.min(database, 1); // all prefixes have the same size
            slotBytes[KeySlot.of(key)] += Footprint.of(StoredKey.of(prefix, key), value);
        }
    }

    /** The databases with keys. */
    Set<Integer> databases() {
        return databases;
    }

    void checkDatabases(String address, BackupSourceStatus status) throws IOException {
        if (!databases.isEmpty() && databases.last() >= status.databases()) {
            throw new IOException("the " + what + " has keys in database " + databases.last() + ", which " + address
                    + " does not have");
        }
    }

    /** Assumes the worst case, in which the node has none of the keys yet. */
    void checkRoom(String address, BackupSourceStatus status) throws IOException {
        long bytes = status.held().stream().mapToLong(slot -> slotBytes[slot]).sum();
        check(address, bytes, status.roomBytes());
        if (bytes > status.diskRoomBytes()) {
            throw new IOException("the disk of " + address + " is too small: its share of the " + what + " has "
                    + InfoText.human(bytes) + ", and it has room for " + InfoText.human(status.diskRoomBytes())
                    + ". If the cluster has many of these keys already, add " + Restore.FORCE);
        }
    }

    /** Checks each node. A gateway, or a user without the right to ask the nodes, allows only a check of the sum. */
    void checkRoom(Remote target) throws IOException {
        if (!target.isRondo()) {
            return;
        }
        List<LinkedNode> nodes;
        try (ClusterLinks links = target.links()) {
            nodes = links.connect(absent -> {});
        } catch (IOException e) {
            long roomBytes = target.primaries().values().stream()
                    .distinct()
                    .mapToLong(node -> roomOf(target.at(node)))
                    .sum();
            check(target.address().toString(), Arrays.stream(slotBytes).sum(), roomBytes);
            return;
        }
        for (LinkedNode node : nodes) {
            checkRoom(node.address(), node.status());
        }
    }

    private static long roomOf(Remote node) {
        try (RedisClient client = node.server(0)) {
            String info = client.info("memory");
            return Math.max(0, number(info, "memory_limit:") - number(info, "stored_memory:"));
        }
    }

    private static long number(String info, String field) {
        return info.lines()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.substring(field.length())))
                .sum();
    }

    private void check(String address, long bytes, long roomBytes) throws IOException {
        if (bytes > roomBytes) {
            throw new IOException(address + " has too little memory: its share of the " + what + " needs "
                    + InfoText.human(bytes) + ", and it has room for " + InfoText.human(roomBytes)
                    + ". Raise maxmemory or add nodes. If the cluster has many of these keys already, add "
                    + Restore.FORCE);
        }
    }
}
