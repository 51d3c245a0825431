package dev.rondo.server.cli.transfer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisRedirectionException;

/**
 * Reads keys with DUMP, in batches. The size of a batch follows the size of the values before, so that large values
 * need little memory on both sides. For one thread.
 */
final class DumpReader {
    /** Receives the keys. */
    interface Sink {
        /**
         * A key in its present state.
         *
         * @param expireAtMs Unix time in milliseconds, or a negative number for none
         * @param payload the reply of DUMP; null if the key does not exist
         */
        void key(byte[] name, long expireAtMs, byte @Nullable [] payload) throws IOException;
    }

    private static final int MAX_KEYS = 500;
    private static final int FIRST_KEYS = 10;
    private static final long BATCH_BYTES = 4 << 20;
    private static final long GONE = -2;

    private final boolean hasExpiryTimes;
    private int size = FIRST_KEYS;

    /** Reads from a server with PEXPIRETIME, which Redis 7.0 added, or from one without it. */
    DumpReader(boolean hasExpiryTimes) {
        this.hasExpiryTimes = hasExpiryTimes;
    }

    /**
     * Reads the keys from one server.
     *
     * @param client follows keys that have moved to another node; null if that must not happen
     * @throws JedisRedirectionException if a key has moved and there is no client
     */
    void read(Pipeline pipeline, @Nullable UnifiedJedis client, List<byte[]> names, Sink sink) throws IOException {
        int from = 0;
        while (from < names.size()) {
            int to = Math.min(names.size(), from + size);
            long bytes = readBatch(pipeline, client, names.subList(from, to), sink);
            size = (int) Math.max(1, Math.min(MAX_KEYS, BATCH_BYTES * (to - from) / Math.max(1, bytes)));
            from = to;
        }
    }

    private long readBatch(Pipeline pipeline, @Nullable UnifiedJedis client, List<byte[]> names, Sink sink)
            throws IOException {
        List<Response<byte[]>> payloads = new ArrayList<>();
        List<Response<Long>> expiries = new ArrayList<>();
        for (byte[] name : names) {
            payloads.add(pipeline.dump(name));
            expiries.add(hasExpiryTimes ? pipeline.pexpireTime(name) : pipeline.pttl(name));
        }
        pipeline.sync();
        long nowMs = System.currentTimeMillis();
        long bytes = 0;
        for (int i = 0; i < names.size(); i++) {
            byte[] name = names.get(i);
            byte[] payload;
            long expiry;
            try {
                payload = payloads.get(i).get();
                expiry = expiries.get(i).get();
            } catch (JedisRedirectionException e) {
                if (client == null) {
                    throw e;
                }
                payload = client.dump(name);
                expiry = hasExpiryTimes ? client.pexpireTime(name) : client.pttl(name);
            }
            bytes += payload == null ? 0 : payload.length;
            long expireAtMs = expiry < 0 || hasExpiryTimes ? expiry : nowMs + expiry;
            sink.key(name, expireAtMs, expiry == GONE ? null : payload);
        }
        return bytes;
    }
}
