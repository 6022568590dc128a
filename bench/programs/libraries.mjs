// The Node contenders of bench/libraries. LibraryProgram.java describes the arguments and commands.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

const [library, addresses, recordBytes, checkout, authority] = process.argv.slice(2);
const value = Buffer.alloc(Number(recordBytes), 'x');
const LEAD_RECORDS = 2000;
const DELIVERY_GAP_MS = 17;
const tls = authority ? { ca: readFileSync(authority) } : undefined;

/**
 * A library has those of the methods that its jobs need.
 * @typedef {object} Contender
 * @property {(topic: string) => Promise<Writer>} [writer]
 * @property {(topic: string, isLast: (record: {value: Buffer}) => boolean) => Promise<void>} [read]
 * @property {(name: string) => {put(job: string, delaySeconds: number): Promise<unknown>, close(): unknown}} [putter]
 * @property {(name: string, jobs: number, handlers: number, handle: (job: string) => void) => Promise<unknown>} [work]
 *
 * @typedef {object} Writer
 * @property {(count: number, nextKey: () => Buffer | undefined) => Promise<unknown>} write
 * @property {() => Promise<unknown>} send
 * @property {() => Promise<unknown>} close
 */

/** @returns {Promise<Contender>} */
async function weirlog() {
  const { Client } = await import(`${checkout}/api/node/dist/index.js`);
  const open = () => new Client(addresses, tls ? { tls } : {});
  return {
    async writer(topic) {
      const client = open();
      const producer = client.producer();
      return {
        async write(count, nextKey) {
          for (let sent = 0; sent < count; sent++) {
            await producer.ready();
            producer.send(topic, { key: nextKey(), value }); // A rejection ends the process.
          }
          await producer.flush();
        },
        send: () => producer.send(topic, { value }),
        close: () => client.close(),
      };
    },
    async read(topic, isLast) {
      const client = open();
      for await (const records of client.consumer(topic, { group: topic }).batches()) {
        if (records.some(isLast)) break;
      }
      await client.close();
    },
    putter(name) {
      const client = open();
      return {
        put: (job, delay) => client.queues.put(name, { value: job }, delay ? { delayMs: delay * 1e3 } : {}),
        close: () => client.close(),
      };
    },
    async work(name, jobs, concurrency, handle) {
      const [client, end] = [open(), new AbortController()];
      const run = (/** @type {{text: string}} */ job) => {
        handle(job.text);
        if (--jobs === 0) end.abort();
      };
      await client.work(name, run, { concurrency, signal: end.signal });
      await client.close();
    },
  };
}

/**
 * Kafka's clients for Node do not batch by themselves, so they get lists, several at a time.
 * @param {(records: {key?: Buffer, value: Buffer}[]) => Promise<unknown>} send
 * @param {() => Promise<unknown>} close
 * @returns {Writer}
 */
function inLists(send, close) {
  const SENDERS = 4;
  // Kafka refuses batches above a mebibyte, and a list may go to one partition.
  const listLength = Math.ceil(900_000 / (value.length + 24));
  return {
    write: (count, nextKey) => Promise.all(Array.from({ length: SENDERS }, async () => {
      while (count > 0) {
        const records = Array.from({ length: Math.min(count, listLength) }, () => ({ key: nextKey(), value }));
        count -= records.length;
        await send(records);
      }
    })),
    send: () => send([{ value }]),
    close,
  };
}

/** @returns {Promise<Contender>} */
async function kafkajs() {
  const { Kafka, logLevel } = (await import('kafkajs')).default;
  const client = new Kafka({ brokers: addresses.split(','), ssl: tls, logLevel: logLevel.NOTHING });
  return {
    async writer(topic) {
      const producer = client.producer({ allowAutoTopicCreation: false });
      await producer.connect();
      return inLists((messages) => producer.send({ topic, messages, acks: -1 }), () => producer.disconnect());
    },
    async read(topic, isLast) {
      const consumer = client.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
      await consumer.subscribe({ topic, fromBeginning: true });
      await new Promise((resolve, reject) => {
        const eachBatch = ({ batch }) => batch.messages.some(isLast) && resolve(undefined);
        consumer.run({ eachBatch, autoCommit: false, partitionsConsumedConcurrently: 3 }).catch(reject);
      });
      await consumer.disconnect();
    },
  };
}

/** @returns {Promise<Contender>} */
async function platformatic() {
  const { Consumer, Producer } = await import('@platformatic/kafka');
  const options = { clientId: 'bench', bootstrapBrokers: addresses.split(','), ...(tls && { tls }) };
  return {
    async writer(topic) {
      const producer = new Producer(options);
      const toTopic = (/** @type {object} */ record) => Object.assign(record, { topic });
      return inLists((records) => producer.send({ acks: -1, messages: records.map(toTopic) }), () => producer.close());
    },
    async read(topic, isLast) {
      const consumer = new Consumer({ ...options, groupId: topic });
      const reading = { topics: [topic], mode: 'earliest', autocommit: false, maxWaitTime: 100 };
      const records = await consumer.consume(reading);
      await new Promise((resolve, reject) => {
        records.on('data', (record) => isLast(record) && resolve(undefined)).on('error', reject);
      });
      await consumer.close(true);
    },
  };
}

/** Connects to a server whose replies are lines, as are these jobs. */
function lineConnection() {
  const [host, port] = addresses.split(':');
  const socket = connect({ host, port: Number(port), noDelay: true });
  const lines = createInterface({ input: socket, crlfDelay: Infinity })[Symbol.asyncIterator]();
  return {
    send: (/** @type {string} */ commands) => socket.write(commands),
    async expect(beginning = '') {
      const line = (await lines.next()).value;
      assert(line.startsWith(beginning), `${library} answered ${line}`);
      return line;
    },
    close: () => socket.end(),
  };
}

/**
 * A worker sends `delete` and its next `reserve` together.
 * @returns {Contender}
 */
function beanstalkd() {
  return {
    putter() {
      const { send, expect, close } = lineConnection();
      return {
        put(job, delay) {
          send(`put 0 ${delay} 30 ${job.length}\r\n${job}\r\n`);
          return expect('INSERTED');
        },
        close,
      };
    },
    async work(_, jobs, __, handle) {
      const { send, expect, close } = lineConnection();
      send('reserve\r\n');
      while (jobs-- > 0) {
        const [, id] = (await expect('RESERVED')).split(' ');
        handle(await expect());
        send(`delete ${id}\r\n${jobs > 0 ? 'reserve\r\n' : ''}`);
        await expect('DELETED');
      }
      close();
    },
  };
}

/**
 * A handler moves a job to the list `running`. It removes the job from there together with its next move.
 * @returns {Contender}
 */
function redis() {
  return {
    work: (name, jobs, handlers, handle) => Promise.all(Array.from({ length: handlers }, async () => {
      const { send, expect, close } = lineConnection();
      const move = () => (jobs-- > 0 ? `BLMOVE ${name} running LEFT RIGHT 60\r\n` : '');
      let next = move();
      send(next);
      while (next) {
        await expect('$');
        const job = await expect();
        handle(job);
        next = move();
        send(`LREM running 1 ${job}\r\n${next}`);
        await expect(':1');
      }
      close();
    })),
  };
}

function stopwatch() {
  const [began, cpu] = [performance.now(), process.cpuUsage()];
  return () => {
    const { user, system } = process.cpuUsage(cpu);
    return [(performance.now() - began) / 1e3, (user + system) / 1e6];
  };
}

/** @param {number[]} millis */
const medianSeconds = (millis) => millis.toSorted((a, b) => a - b)[millis.length >> 1] / 1e3;

/**
 * @param {() => Promise<unknown>} call
 * @param {number} count
 */
async function oneByOne(call, count) {
  await call();
  const [stop, millis] = [stopwatch(), []];
  while (millis.length < count) {
    const began = performance.now();
    await call();
    millis.push(performance.now() - began);
  }
  return [...stop(), medianSeconds(millis)];
}

const contender = await { weirlog, kafkajs, platformatic, beanstalkd, redis }[library]();

/** @type {Record<string, (name: string, count: number, parameter: number) => Promise<number[]>>} */
const actions = {
  async write(topic, count, keyCount) {
    const keys = Array.from({ length: keyCount }, (_, key) => Buffer.from(`key-${key}`));
    let sent = 0;
    const nextKey = () => (keyCount ? keys[sent++ % keyCount] : undefined);
    const writer = await contender.writer(topic);
    await writer.write(LEAD_RECORDS, nextKey);
    const stop = stopwatch();
    return writer.write(count, nextKey).then(stop).finally(writer.close);
  },
  async send(topic, count) {
    const writer = await contender.writer(topic);
    return oneByOne(writer.send, count).finally(writer.close);
  },
  async read(topic, count) {
    let stop, times;
    await contender.read(topic, (record) => {
      stop ??= stopwatch();
      assert.equal(record.value.length, value.length);
      if (count-- === 0) times = stop();
      return count < 0;
    });
    return times;
  },
  put(name, count) {
    const [{ put, close }, job] = [contender.putter(name), value.toString()];
    return oneByOne(() => put(job, 0), count).finally(close);
  },
  async work(name, count, handlers) {
    let stop, times;
    await contender.work(name, count + 1, handlers, () => {
      stop ??= stopwatch();
      if (count-- === 0) times = stop();
    });
    return times;
  },
  async deliver(name, count, delay) {
    const [{ put, close }, first, late] = [contender.putter(name), Promise.withResolvers(), []];
    const dueIn = (/** @type {number} */ seconds) => String(performance.now() + seconds * 1e3).padEnd(value.length);
    const worker = contender.work(name, count + 1, 1, (job) => {
      late.push(performance.now() - Number(job));
      first.resolve(undefined);
    });
    await put(dueIn(0), 0);
    await first.promise;
    const stop = stopwatch();
    while (count-- > 0) {
      await sleep(DELIVERY_GAP_MS);
      await put(dueIn(delay), delay);
    }
    await worker;
    await close();
    return [...stop(), medianSeconds(late.slice(1))];
  },
};
console.log('ready');
for await (const line of createInterface({ input: process.stdin })) {
  const [action, name, count, parameter] = line.split(' ');
  console.log((await actions[action](name, Number(count), Number(parameter))).join(' '));
}
process.exit();
