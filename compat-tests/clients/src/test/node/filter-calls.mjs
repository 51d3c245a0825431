// The calls of node-redis for filters and sketches. The prefix of the keys must have a hash tag.
import { deepStrictEqual as same } from 'node:assert';
import { RESP_TYPES } from 'redis';

export async function filterCalls(redis, prefix) {
    const binary = redis.withTypeMapping({ [RESP_TYPES.BLOB_STRING]: Buffer });
    await bloom(binary.bf, `${prefix}bf`, `${prefix}bf2`);
    await cuckoo(binary.cf, `${prefix}cf`, `${prefix}cf2`);
    await countMin(redis.cms, `${prefix}cms`, `${prefix}cms2`);
    await topK(redis.topK, `${prefix}topk`);
    await digest(redis.tDigest, `${prefix}td`, `${prefix}td2`);
}

async function copyInChunks(filters, key, copy) {
    for (let at = await filters.scanDump(key, 0); at.iterator !== 0; at = await filters.scanDump(key, at.iterator)) {
        same(await filters.loadChunk(copy, at.iterator, at.chunk), 'OK');
    }
}

async function bloom(bf, key, copy) {
    same(await bf.reserve(key, 0.0001, 2, { EXPANSION: 4 }), 'OK');
    same(await bf.add(key, 'a'), true);
    same(await bf.mAdd(key, ['a', 'b']), [false, true]);
    same(await bf.insert(key, 'c', { NOCREATE: true }), [true]);
    await copyInChunks(bf, key, copy);
    same(await bf.exists(copy, 'a'), true);
    same(await bf.mExists(copy, ['c', 'd']), [true, false]);
    same(await bf.card(copy), 3);
    same((await bf.info(copy)).Capacity, 10);
}

async function cuckoo(cf, key, copy) {
    same(await cf.reserve(key, 1000, { BUCKETSIZE: 4 }), 'OK');
    same(await cf.add(key, 'a'), true);
    same(await cf.addNX(key, 'a'), false);
    same(await cf.insert(key, 'a', { NOCREATE: true }), [true]);
    same(await cf.insertNX(key, ['a', 'b']), [0, 1]);
    await copyInChunks(cf, key, copy);
    same(await cf.exists(copy, 'b'), true);
    same(await cf.del(copy, 'b'), true);
    same(await cf.mExists(copy, ['a', 'b']), [true, false]);
    same(await cf.count(copy, 'a'), 2);
    same((await cf.info(copy))['Bucket size'], 4);
}

async function countMin(cms, key, sum) {
    same(await cms.initByDim(key, 200, 7), 'OK');
    same(await cms.initByProb(sum, 0.01, 0.01), 'OK');
    same(await cms.incrBy(key, { item: 'a', incrementBy: 5 }), [5]);
    same(await cms.merge(sum, [{ name: key, weight: 3 }]), 'OK');
    same(await cms.query(sum, ['a', 'b']), [15, 0]);
    same((await cms.info(sum)).count, 15);
}

async function topK(top, key) {
    same(await top.reserve(key, 1, { width: 50, depth: 4, decay: 0.9 }), 'OK');
    same(await top.add(key, ['a', 'b']), [null, 'a']);
    same(await top.incrBy(key, { item: 'c', incrementBy: 5 }), ['b']);
    same(await top.query(key, ['a', 'c']), [false, true]);
    same(await top.count(key, 'c'), [5]);
    same(await top.list(key), ['c']);
    same(await top.listWithCount(key), [{ item: 'c', count: 5 }]);
    same((await top.info(key)).decay.toFixed(6), '0.900000');
}

async function digest(td, key, sum) {
    same(await td.create(key, { COMPRESSION: 50 }), 'OK');
    same(await td.add(key, [1, 2, 3, 4.5]), 'OK');
    same(await td.merge(sum, key, { OVERRIDE: true }), 'OK');
    same(await td.reset(key), 'OK');
    same(await td.min(key), NaN);
    same(await td.max(sum), 4.5);
    same(await td.quantile(sum, [0.5]), [3]);
    same(await td.cdf(sum, [2.5]), [0.5]);
    same(await td.rank(sum, [0, 2]), [-1, 1]);
    same(await td.revRank(sum, [0, 2]), [4, 2]);
    same(await td.byRank(sum, [0, 4]), [1, Infinity]);
    same(await td.byRevRank(sum, [0, 4]), [4.5, -Infinity]);
    same(await td.trimmedMean(sum, 0.25, 0.75), 2.5);
    same((await td.info(sum)).Observations, 4);
}
