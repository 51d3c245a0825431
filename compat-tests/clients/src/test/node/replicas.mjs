// A client reads from replica ports. ReplicaPortIT checks where the reads have arrived, and the topology.
import assert from 'node:assert/strict';
import { check, tell } from './checks.mjs';

/** `primaries()` and `replicas()` are the addresses that the client knows in these roles. */
export async function readFromReplicas(name, redis, primaries, replicas) {
    await check('reads see what was written', async () => {
        for (let i = 0; i < 100; i++) {
            const key = `${name}${i}`;
            await redis.set(key, key);
            // Twice, because node-redis lets the primary and its replica take turns.
            assert.deepEqual([await redis.get(key), await redis.get(key)], [key, key]);
        }
    });
    console.log('primaries:', ...primaries());
    console.log('replicas:', ...replicas());
    await tell('read', 'seen');
}
