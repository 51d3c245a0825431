package dev.rondo.examples;

import java.util.List;
import java.util.Map;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.XAutoClaimParams;
import redis.clients.jedis.params.XReadGroupParams;
import redis.clients.jedis.resps.StreamEntry;

/**
 * Workers that share the entries of a stream (a consumer group). Each entry goes to one worker, which confirms it after
 * the work. If a worker dies before that, another one takes over its entries. So each entry is processed at least once.
 */
public final class StreamWorkers {
    private static final String ORDERS = "orders";
    private static final String GROUP = "shipping";
    private static final int BATCH = 10;

    private final RedisClusterClient redis;
    private final String worker;

    /** A worker. Its name must differ from those of the others. */
    public StreamWorkers(RedisClusterClient redis, String worker) {
        this.redis = redis;
        this.worker = worker;
    }

    /** Creates the group if it doesn't exist. It gets all entries from the beginning of the stream. */
    public void join() {
        try {
            redis.xgroupCreate(ORDERS, GROUP, new StreamEntryID(), true);
        } catch (JedisDataException e) {
            if (!String.valueOf(e.getMessage()).startsWith("BUSYGROUP")) { // the group exists
                throw e;
            }
        }
    }

    /** Takes new entries. Waits for them for up to {@code waitMs}. */
    public List<StreamEntry> take(int waitMs) {
        var taken = redis.xreadGroup(
                GROUP,
                worker,
                XReadGroupParams.xReadGroupParams().count(BATCH).block(waitMs),
                Map.of(ORDERS, StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY));
        return taken == null || taken.isEmpty() ? List.of() : taken.get(0).getValue();
    }

    /** Takes over entries that another worker took more than {@code idleMs} ago and has not confirmed. */
    public List<StreamEntry> takeOver(long idleMs) {
        return redis.xautoclaim(
                        ORDERS,
                        GROUP,
                        worker,
                        idleMs,
                        new StreamEntryID(),
                        XAutoClaimParams.xAutoClaimParams().count(BATCH))
                .getValue();
    }

    /** Confirms that the work on an entry is done. */
    public void confirm(StreamEntry entry) {
        redis.xack(ORDERS, GROUP, entry.getID());
    }

    /** Shows two workers, one of which dies in the middle of its work. */
    public static void main(String[] args) {
        HostAndPort node = HostAndPort.from(args.length > 0 ? args[0] : "127.0.0.1:7001");
        try (RedisClusterClient redis = RedisClusterClient.create(node)) {
            redis.del(ORDERS);
            StreamWorkers ann = new StreamWorkers(redis, "ann");
            StreamWorkers bob = new StreamWorkers(redis, "bob");
            ann.join();
            bob.join();
            for (int i = 1; i <= 15; i++) {
                redis.xadd(ORDERS, StreamEntryID.NEW_ENTRY, Map.of("order", Integer.toString(i)));
            }
            List<StreamEntry> ofAnn = ann.take(1000);
            List<StreamEntry> ofBob = bob.take(1000);
            System.out.printf("ann takes %d orders, bob %d%n", ofAnn.size(), ofBob.size());
            ofBob.forEach(bob::confirm);
            ofAnn.subList(0, 6).forEach(ann::confirm); // then she dies
            List<StreamEntry> left = bob.takeOver(0);
            left.forEach(bob::confirm);
            System.out.printf(
                    "bob takes over %d; %d are left%n",
                    left.size(), redis.xpending(ORDERS, GROUP).getTotal());
        }
    }
}
