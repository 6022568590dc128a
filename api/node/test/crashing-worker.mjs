// crashing-worker.mjs ADDRESS QUEUE: prints each job of a queue. The job "poison" kills the process.
// The jobs of a queue whose name ends in "-fast" take no time, so the broker leases them ahead.
import { setTimeout } from 'node:timers/promises';
import { Client } from 'weirlog';

const [address, queue] = process.argv.slice(2);
const fast = queue.endsWith('-fast');
await new Client(address).work(queue, async ({ text, attempt }) => {
  if (text === 'poison') {
    console.log(`killed in attempt ${attempt}`);
    process.kill(process.pid, 'SIGKILL');
  }
  if (!fast) await setTimeout(20); // The work takes time, so a crash interrupts other jobs.
  console.log(`finished ${text}`);
}, { concurrency: fast ? 1 : 16 });
