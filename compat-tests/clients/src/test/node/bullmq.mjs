// BullMQ through a gateway, while GatewayProgramsIT kills the node of the queue and adds another one:
// node bullmq.mjs gateway HOST:PORT
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { FlowProducer, Queue, Worker } from 'bullmq';
import { check, commandLine, eventually, finish, tell } from './checks.mjs';

const JOBS_OF_A_PHASE = 50;
const HOUR_MS = 3_600_000;
// A connection breaks, a lock runs out during the failover, or ioredis repeats a step that has already taken effect.
const HARMLESS = /ECONNRESET|EPIPE|Connection is closed|Missing lock|Lock mismatch|renew lock|not in the active state/;

const options = { prefix: '{bull}', connection: { ...commandLine().nodes[0], maxRetriesPerRequest: null } };
const added = [];
const run = new Set();
const errors = [];

const queue = new Queue('jobs', options);
// If the reply that hands out a job is lost, the job waits for its lock to run out. By default, that takes a minute.
const stalling = { lockDuration: 1000, stalledInterval: 500, maxStalledCount: 1000 };
const worker = new Worker('jobs', async job => void run.add(job.id), { ...options, ...stalling, concurrency: 5 });
const flows = new FlowProducer(options);
[queue, worker, flows].forEach(each => each.on('error', error => errors.push(error)));

/** The id makes it harmless that ioredis repeats the command. */
async function add(jobOptions = {}) {
    const jobId = `job${added.length}`;
    await queue.add('job', {}, { jobId, ...jobOptions });
    added.push(jobId);
}

async function jobsGoOn() {
    const goal = added.length + JOBS_OF_A_PHASE;
    await eventually('new jobs are run', () => run.has(`job${goal}`));
}

/** A flow is a transaction with scripts. After the first one, ioredis sends only their digests. */
async function addFlow() {
    const { job } = await flows.add({ name: 'parent', queueName: 'flows', children: [{ name: 'child', queueName: 'flows' }] });
    const flow = await flows.getFlow({ id: job.id, queueName: 'flows', prefix: options.prefix });
    assert.equal(flow.children.length, 1);
}

await addFlow();
// These jobs are only in the cluster when their node dies.
while (added.length < JOBS_OF_A_PHASE) {
    await add({ delay: HOUR_MS });
}
let isOver = false;
const producer = (async () => {
    while (!isOver) {
        await add();
        await sleep(20); // leaves the processors to the worker and the nodes
    }
})();
await jobsGoOn();

await check('jobs are run after their node was killed', async () => {
    await tell('working', 'killed');
    await jobsGoOn();
});

await check('a flow is added on a node that has not seen its scripts', addFlow);

await tell('going on', 'joined');
await check('jobs are run after a node has joined', jobsGoOn);

await check('every job is run and completed', async () => {
    isOver = true;
    await producer;
    await queue.promoteJobs();
    await eventually('no job is left', async () => await queue.getJobCountByTypes('waiting', 'active', 'delayed') === 0);
    assert.deepEqual(added.filter(id => !run.has(id)), []);
    assert.deepEqual(await queue.getJobCounts('completed', 'failed'), { completed: added.length, failed: 0 });
});

await check('all errors come from broken connections', () => {
    assert.deepEqual(errors.filter(error => !HARMLESS.test(error.message)), []);
});

await Promise.all([worker.close(), queue.close(), flows.close()]);
finish();
