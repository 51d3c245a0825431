// ioredis with Sentinel, for SentinelClientsIT: node sentinel-client.mjs NAME HOST:PORT,...
import { Redis } from 'ioredis';
import { commandLine, serve } from './checks.mjs';

const { mode: name, nodes: sentinels } = commandLine();
const redis = new Redis({ name, sentinels });

await serve({
    async add(key, member) {
        await redis.sadd(key, member);
    },
});
