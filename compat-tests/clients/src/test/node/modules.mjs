// node-redis's calls for modules: node modules.mjs SERVER-PORT CLUSTER-PORT. ModulesIT starts the nodes.
import { createClient, createCluster } from 'redis';
import { check, finish } from './checks.mjs';
import { filterCalls } from './filter-calls.mjs';
import { jsonCalls } from './json-calls.mjs';

const [server, seed] = process.argv.slice(2).map(port => ({ socket: { host: '127.0.0.1', port: Number(port) } }));

for (const RESP of [2, 3]) {
    const prefix = `{node${RESP}}`;
    const clients = { server: createClient({ ...server, RESP }), cluster: createCluster({ rootNodes: [seed], RESP }) };
    for (const [form, redis] of Object.entries(clients)) {
        await redis.connect();
        await check(`${form}, RESP${RESP}`, async () => {
            await jsonCalls(redis, prefix);
            await filterCalls(redis, prefix);
        });
        redis.destroy();
    }
}
finish();
