// crashing-worker.mjs ADDRESS QUEUE: prints each job of a queue. The job "poison" kills the process.
import { setTimeout } from 'node:timers/promises';
import { Client } from 'weirlog';

const [address, queue] = process.argv.slice(2);
await new Client(address).work(queue, async ({ text }) => {
  if (text === 'poison') process.kill(process.pid, 'SIGKILL');
  await setTimeout(20); // The work takes time, so a crash interrupts other jobs.
  console.log(`finished ${text}`);
}, { concurrency: 16 });
