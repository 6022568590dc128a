// A producer and a worker. gRPC repeats their failed calls. docs/guides/languages.md explains them.
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';

const { WEIRLOG_TARGET, WEIRLOG_TLS_CA, WEIRLOG_TOKEN } = process.env;
const PROTO = process.env.WEIRLOG_PROTO ?? join(import.meta.dirname, '../../../proto/src/main/proto');
const files = ['weirlog/v1/transactions.proto', 'weirlog/v1/queue.proto'];
const { v1 } = grpc.loadPackageDefinition(loadSync(files, { includeDirs: [PROTO], arrays: true })).weirlog;

/** @type {(service: string, method: string) => (request: object) => Promise<any>} */
function connect(service, method) {
  const { createSsl, createInsecure } = grpc.credentials;
  const tls = WEIRLOG_TLS_CA ? createSsl(readFileSync(WEIRLOG_TLS_CA)) : createInsecure();
  const stub = new v1[service](WEIRLOG_TARGET, tls, {
    'grpc.service_config': readFileSync(join(PROTO, 'weirlog/v1/service_config.json'), 'utf8'),
    'grpc.per_rpc_retry_buffer_size': 9 << 20,
    'grpc.keepalive_time_ms': 15_000,
    'grpc.keepalive_timeout_ms': 5_000,
  });
  const login = new grpc.Metadata();
  if (WEIRLOG_TOKEN) login.set('authorization', `Bearer ${WEIRLOG_TOKEN}`);
  return (request) => promisify(stub[method]).call(stub, request, login);
}

/** Stores each line of its input once. The first word is the key. @param {string} topic */
async function produce(topic) {
  const write = connect('TransactionService', 'Write');
  for await (const line of createInterface({ input: process.stdin })) {
    const [key, ...words] = line.split(' ');
    const record = { key: Buffer.from(key), value: Buffer.from(words.join(' ')) };
    await write({ requestId: randomBytes(16), records: [{ topic, records: [record] }] });
    console.log(`stored ${record.key} ${record.value}`);
  }
}

/** Prints the jobs of a queue. Each call settles the jobs of the call before. @param {string} queue */
async function work(queue) {
  const take = connect('QueueService', 'Take');
  for (let done = []; ; ) {
    const { jobs } = await take({ queue, requestId: randomBytes(16), done, maxJobs: 10 });
    for (const { record } of jobs) console.log(`did ${record.key ?? ''} ${record.value ?? ''}`);
    done = jobs.map((job) => job.receipt);
  }
}

const program = { produce, work }[process.argv[2]];
if (!program || process.argv.length !== 4) throw new Error('usage: shop.mjs produce TOPIC | shop.mjs work QUEUE');
await program(process.argv[3]);
