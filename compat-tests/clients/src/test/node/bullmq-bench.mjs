// For ./rondo bench failover: node bullmq-bench.mjs PORT SECONDS
// Adds empty jobs one by one while a worker runs them, and prints the jobs that were completed in a second.
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const CONCURRENCY = 50;
const JOBS_UNDER_WAY = 200;
const WARM_UP_MS = 1000;

const [port, seconds] = process.argv.slice(2).map(Number);
const connection = { host: '127.0.0.1', port };

function fail(error) {
    console.error(error);
    process.exit(1);
}

const queue = new Queue('bench', { connection, defaultJobOptions: { removeOnComplete: true } }).on('error', fail);
const add = () => queue.add('job', {}).catch(fail);
let completed = 0;
new Worker('bench', async () => {}, { connection, concurrency: CONCURRENCY }).on('error', fail).on('completed', () => {
    completed++;
    add();
});
await Promise.all(Array.from({ length: JOBS_UNDER_WAY }, add));

await sleep(WARM_UP_MS);
completed = 0;
const beginMs = performance.now();
await sleep(1000 * seconds);
console.log(1000 * completed / (performance.now() - beginMs));
process.exit();
