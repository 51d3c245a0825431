// BullMQ with flows. With the name of a queue, this is a worker; without one, it adds jobs for JobQueue.java.
import { setTimeout } from 'node:timers/promises';
import { FlowProducer, Worker } from 'bullmq';
import { serve } from './checks.mjs';

const options = { connection: { url: process.env.REDIS_URL } };

/** A parent reports the results of its children, which are in another queue. */
function work(queue) {
    const report = async job => Object.values(await job.getChildrenValues()).forEach(name => console.log(`done ${name}`));
    new Worker(`${queue}-parts`, async job => job.name, options).on('error', console.error);
    const slow = async job => { await setTimeout(50); console.log(`done ${job.name}`); };
    new Worker(queue, job => job.name === 'report' ? report(job) : slow(job), options).on('error', console.error);
}

function produce() {
    const flows = new FlowProducer(options).on('error', console.error);
    return serve({
        async add(queue, ...names) {
            const children = names.map(name => ({ name, queueName: `${queue}-parts` }));
            await flows.add({ name: 'report', queueName: queue, children });
        },
        async flood(queue, ...names) {
            await flows.addBulk(names.map(name => ({ name, queueName: queue })));
        },
    });
}

await (process.argv[2] ? work(process.argv[2]) : produce());
