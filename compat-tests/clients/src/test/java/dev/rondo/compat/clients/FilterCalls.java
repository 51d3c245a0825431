package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import io.lettuce.core.probabilistic.IncrementPair;
import io.lettuce.core.probabilistic.MergePair;
import io.lettuce.core.probabilistic.arguments.BfInsertArgs;
import io.lettuce.core.probabilistic.arguments.BfReserveArgs;
import io.lettuce.core.probabilistic.arguments.CfInsertArgs;
import io.lettuce.core.probabilistic.arguments.CfReserveArgs;
import io.lettuce.core.probabilistic.arguments.TDigestMergeArgs;
import io.lettuce.core.probabilistic.arguments.TopKReserveArgs;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.bloom.BFInsertParams;
import redis.clients.jedis.bloom.BFReserveParams;
import redis.clients.jedis.bloom.CFInsertParams;
import redis.clients.jedis.bloom.CFReserveParams;
import redis.clients.jedis.bloom.TDigestMergeParams;

/** The calls of Jedis and Lettuce for filters and sketches. The prefix of the keys must have a hash tag. */
final class FilterCalls {
    private FilterCalls() {}

    static void withJedis(UnifiedJedis client, String prefix) {
        bloom(client, prefix + "bf", prefix + "bf2");
        cuckoo(client, prefix + "cf", prefix + "cf2");
        countMin(client, prefix + "cms", prefix + "cms2");
        topK(client, prefix + "topk");
        digest(client, prefix + "td", prefix + "td2");
    }

    static void withLettuce(RedisClusterCommands<String, String> client, String prefix) {
        bloom(client, prefix + "bf", prefix + "bf2");
        cuckoo(client, prefix + "cf", prefix + "cf2");
        countMin(client, prefix + "cms", prefix + "cms2");
        topK(client, prefix + "topk");
        digest(client, prefix + "td", prefix + "td2");
    }

    private static void bloom(UnifiedJedis client, String key, String copy) {
        assertEquals("OK", client.bfReserve(key, 0.0001, 2, new BFReserveParams().expansion(4)));
        assertTrue(client.bfAdd(key, "a"));
        assertEquals(List.of(false, true), client.bfMAdd(key, "a", "b"));
        assertEquals(List.of(true), client.bfInsert(key, new BFInsertParams().noCreate(), "c"));
        for (var at = client.bfScanDump(key, 0); at.getKey() != 0; at = client.bfScanDump(key, at.getKey())) {
            assertEquals("OK", client.bfLoadChunk(copy, at.getKey(), at.getValue()));
        }
        assertTrue(client.bfExists(copy, "a"));
        assertEquals(List.of(true, false), client.bfMExists(copy, "c", "d"));
        assertEquals(3, client.bfCard(copy));
        assertEquals(10L, client.bfInfo(copy).get("Capacity"));
    }

    private static void bloom(RedisClusterCommands<String, String> client, String key, String copy) {
        assertEquals("OK", client.bfReserve(key, 0.0001, 2, new BfReserveArgs().expansion(4)));
        assertTrue(client.bfAdd(key, "a"));
        assertEquals(List.of(false, true), client.bfMAdd(key, "a", "b"));
        assertEquals(List.of(true), client.bfInsert(key, new BfInsertArgs().noCreate(), "c"));
        for (var at = client.bfScanDump(key, 0); at.getIterator() != 0; at = client.bfScanDump(key, at.getIterator())) {
            assertEquals("OK", client.bfLoadChunk(copy, at.getIterator(), at.getData()));
        }
        assertTrue(client.bfExists(copy, "a"));
        assertEquals(List.of(true, false), client.bfMExists(copy, "c", "d"));
        assertEquals(3, client.bfCard(copy));
        assertEquals(10, client.bfInfo(copy).getCapacity());
    }

    private static void cuckoo(UnifiedJedis client, String key, String copy) {
        assertEquals("OK", client.cfReserve(key, 1000, new CFReserveParams().bucketSize(4)));
        assertTrue(client.cfAdd(key, "a"));
        assertFalse(client.cfAddNx(key, "a"));
        assertEquals(List.of(true), client.cfInsert(key, new CFInsertParams().noCreate(), "a"));
        assertEquals(List.of(false, true), client.cfInsertNx(key, "a", "b"));
        for (var at = client.cfScanDump(key, 0); at.getKey() != 0; at = client.cfScanDump(key, at.getKey())) {
            assertEquals("OK", client.cfLoadChunk(copy, at.getKey(), at.getValue()));
        }
        assertTrue(client.cfExists(copy, "b"));
        assertTrue(client.cfDel(copy, "b"));
        assertEquals(List.of(true, false), client.cfMExists(copy, "a", "b"));
        assertEquals(2, client.cfCount(copy, "a"));
        assertEquals(4L, client.cfInfo(copy).get("Bucket size"));
    }

    private static void cuckoo(RedisClusterCommands<String, String> client, String key, String copy) {
        assertEquals("OK", client.cfReserve(key, 1000, new CfReserveArgs().bucketSize(4)));
        assertTrue(client.cfAdd(key, "a"));
        assertFalse(client.cfAddNx(key, "a"));
        assertEquals(List.of(true), client.cfInsert(key, new CfInsertArgs().noCreate(), "a"));
        assertEquals(List.of(false, true), client.cfInsertNx(key, "a", "b"));
        for (var at = client.cfScanDump(key, 0); at.getIterator() != 0; at = client.cfScanDump(key, at.getIterator())) {
            assertEquals("OK", client.cfLoadChunk(copy, at.getIterator(), at.getData()));
        }
        assertTrue(client.cfExists(copy, "b"));
        assertTrue(client.cfDel(copy, "b"));
        assertEquals(List.of(true, false), client.cfMExists(copy, "a", "b"));
        assertEquals(2, client.cfCount(copy, "a"));
        assertEquals(4, client.cfInfo(copy).getBucketSize());
    }

    private static void countMin(UnifiedJedis client, String key, String sum) {
        assertEquals("OK", client.cmsInitByDim(key, 200, 7));
        assertEquals("OK", client.cmsInitByProb(sum, 0.01, 0.01));
        assertEquals(5, client.cmsIncrBy(key, "a", 5));
        assertEquals("OK", client.cmsMerge(sum, Map.of(key, 3L)));
        assertEquals(List.of(15L, 0L), client.cmsQuery(sum, "a", "b"));
        assertEquals(Map.of("width", 200L, "depth", 7L, "count", 15L), client.cmsInfo(sum));
    }

    private static void countMin(RedisClusterCommands<String, String> client, String key, String sum) {
        assertEquals("OK", client.cmsInitByDim(key, 200, 7));
        assertEquals("OK", client.cmsInitByProb(sum, 0.01, 0.01));
        assertEquals(List.of(5L), client.cmsIncrBy(key, IncrementPair.of("a", 5)));
        assertEquals("OK", client.cmsMerge(sum, MergePair.of(key, 3)));
        assertEquals(List.of(15L, 0L), client.cmsQuery(sum, "a", "b"));
        assertEquals(15, client.cmsInfo(sum).getCount());
    }

    private static void topK(UnifiedJedis client, String key) {
        assertEquals("OK", client.topkReserve(key, 1, 50, 4, 0.9));
        assertEquals(Arrays.asList(null, "a"), client.topkAdd(key, "a", "b"));
        assertEquals("b", client.topkIncrBy(key, "c", 5));
        assertEquals(List.of(false, true), client.topkQuery(key, "a", "c"));
        assertEquals(List.of("c"), client.topkList(key));
        assertEquals(Map.of("c", 5L), client.topkListWithCount(key));
        assertEquals(50L, client.topkInfo(key).get("width"));
    }

    private static void topK(RedisClusterCommands<String, String> client, String key) {
        assertEquals(
                "OK",
                client.topKReserve(
                        key, 1, new TopKReserveArgs().width(50).depth(4).decay(0.9)));
        assertEquals(Arrays.asList(null, "a"), client.topKAdd(key, "a", "b"));
        assertEquals(List.of("b"), client.topKIncrBy(key, "c", 5));
        assertEquals(List.of(false, true), client.topKQuery(key, "a", "c"));
        assertEquals(List.of("c"), client.topKList(key));
        assertEquals(5, client.topKList(key, true).get(0).getCount());
        assertEquals(0.9, client.topKInfo(key).getDecay());
    }

    private static void digest(UnifiedJedis client, String key, String sum) {
        assertEquals("OK", client.tdigestCreate(key, 50));
        assertEquals("OK", client.tdigestAdd(key, 1, 2, 3, 4.5));
        assertEquals("OK", client.tdigestMerge(new TDigestMergeParams().override(), sum, key));
        assertEquals("OK", client.tdigestReset(key));
        assertEquals(Double.NaN, client.tdigestMin(key));
        assertEquals(4.5, client.tdigestMax(sum));
        assertEquals(List.of(3.0), client.tdigestQuantile(sum, 0.5));
        assertEquals(List.of(0.5), client.tdigestCDF(sum, 2.5));
        assertEquals(List.of(-1L, 1L), client.tdigestRank(sum, 0, 2));
        assertEquals(List.of(4L, 2L), client.tdigestRevRank(sum, 0, 2));
        assertEquals(List.of(1.0, Double.POSITIVE_INFINITY), client.tdigestByRank(sum, 0, 4));
        assertEquals(List.of(4.5, Double.NEGATIVE_INFINITY), client.tdigestByRevRank(sum, 0, 4));
        assertEquals(2.5, client.tdigestTrimmedMean(sum, 0.25, 0.75));
        assertEquals(4L, client.tdigestInfo(sum).get("Observations"));
    }

    private static void digest(RedisClusterCommands<String, String> client, String key, String sum) {
        assertEquals("OK", client.tdigestCreate(key, 50));
        assertEquals("OK", client.tdigestAdd(key, 1, 2, 3, 4.5));
        assertEquals("OK", client.tdigestMerge(sum, key, new TDigestMergeArgs().override()));
        assertEquals("OK", client.tdigestReset(key));
        assertEquals(Double.NaN, client.tdigestMin(key));
        assertEquals(4.5, client.tdigestMax(sum));
        assertEquals(List.of(3.0), client.tdigestQuantile(sum, 0.5));
        assertEquals(List.of(0.5), client.tdigestCDF(sum, 2.5));
        assertEquals(List.of(-1L, 1L), client.tdigestRank(sum, 0, 2));
        assertEquals(List.of(4L, 2L), client.tdigestRevRank(sum, 0, 2));
        assertEquals(List.of(1.0, Double.POSITIVE_INFINITY), client.tdigestByRank(sum, 0, 4));
        assertEquals(List.of(4.5, Double.NEGATIVE_INFINITY), client.tdigestByRevRank(sum, 0, 4));
        assertEquals(2.5, client.tdigestTrimmedMean(sum, 0.25, 0.75));
        assertEquals(4, client.tdigestInfo(sum).getObservations());
    }
}
