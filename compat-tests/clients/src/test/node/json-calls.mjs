// node-redis's JSON calls, for modules.mjs.
import assert from 'node:assert/strict';

export async function jsonCalls({ json }, prefix) {
    const key = `${prefix}json`;
    const value = { n: 1, s: 'ä', t: true, l: [1] };
    const path = '$.l';
    assert.equal(await json.mSet([{ key, path: '$', value }]), 'OK');
    assert.equal(await json.set(key, path, [], { condition: 'NX', fpha: 'FP32' }), null);
    assert.deepEqual(await json.get(key), value);
    assert.deepEqual(await json.type(key, { path }), ['array']);
    assert.deepEqual(await json.numIncrBy(key, '$.n', 1.5), [2.5]);
    assert.deepEqual(await json.numMultBy(key, '$.n', 2), [5]);
    assert.deepEqual(await json.toggle(key, '$.t'), [0]);
    assert.deepEqual(await json.strAppend(key, 'b', { path: '$.s' }), [3]);
    assert.deepEqual(await json.strLen(key, { path: '$.*' }), [null, 3, null, null]);
    assert.deepEqual(await json.arrAppend(key, path, 2, 3), [3]);
    assert.deepEqual(await json.arrInsert(key, path, 0, 0), [4]);
    assert.deepEqual(await json.arrIndex(key, path, 2), [2]);
    assert.deepEqual(await json.arrPop(key, { path }), [3]);
    assert.deepEqual(await json.arrTrim(key, path, 1, 2), [2]);
    assert.equal(await json.arrLen(key, { path: '.l' }), 2);
    assert.deepEqual(await json.get(key, { path: [path, '$.s'] }), { '$.l': [[1, 2]], '$.s': ['äb'] });
    assert.deepEqual(await json.mGet([key, `${key}2`], path), [[[1, 2]], null]);
    assert.deepEqual(await json.objKeys(key), ['n', 's', 't', 'l']);
    assert.equal(await json.merge(key, '$', { n: null }), 'OK');
    assert.equal(await json.objLen(key), 3);
    assert.ok(await json.debugMemory(key) > 0);
    assert.equal(await json.clear(key, { path }), 1);
    assert.equal(await json.forget(key, { path }), 1);
    assert.equal(await json.del(key), 1);
}
