// LibrariesTest in deploy starts the nodes, and names them in WEIRLOG_TEST_* variables.
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import net from 'node:net';
import { test } from 'node:test';
import { Client } from 'weirlog';

const ADDRESS = process.env.WEIRLOG_TEST_ADDRESS;

export const numbers = (count) => Array.from({ length: count }, (_, index) => `${index}`);

export function connect(t, address, options) {
  const client = new Client(address, options);
  t.after(() => client.close());
  return client;
}

/** Declares a test with a client and a new topic, whose name also serves for a group or a queue. */
export function brokerTest(name, topicOptions, body) {
  test(name, { skip: !ADDRESS && 'needs WEIRLOG_TEST_ADDRESS', timeout: 60_000 }, async (t) => {
    const warnings = [];
    const client = connect(t, ADDRESS, { metadataMaxAgeMs: 300, onWarning: (warning) => warnings.push(warning) });
    const topic = `node-${randomUUID()}`;
    await client.topics.create(topic, topicOptions);
    const fill = (values, partition = 0) => client.append({ topic, partition }, values.map((value) => ({ value })));
    const read = async (options) => {
      const texts = [];
      for await (const record of client.consumer(topic, { untilEnd: true, ...options })) texts.push(record.text);
      return texts;
    };
    await body({ t, client, topic, fill, read, warnings });
  });
}

export function program(t, source) {
  const text = `import { Client, shutdownSignal } from 'weirlog'; ${source}`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', text], { cwd: new URL('.', import.meta.url) });
  t.after(() => child.kill('SIGKILL'));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (output += data));
  return { child, ended: once(child, 'close').then(([code]) => [code, output]) };
}

/** Listens on loopback. `stop` also cuts the connections. */
export async function listen(t, serve) {
  const sockets = [];
  const server = net.createServer((socket) => {
    sockets.push(socket.on('error', () => {}));
    serve(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const stop = () => {
    server.close();
    sockets.forEach((socket) => socket.destroy());
  };
  t.after(stop);
  return { address: `127.0.0.1:${server.address().port}`, stop, sockets };
}

/** Gives the broker a second address, which a test can take away. */
export function proxy(t) {
  const [host, port] = ADDRESS.split(':');
  return listen(t, (socket) => {
    const broker = net.connect(port, host).on('error', () => socket.destroy());
    socket.on('close', () => broker.destroy()).pipe(broker).pipe(socket);
  });
}

/** @param {() => unknown} condition */
export async function eventually(condition) {
  for (const deadline = Date.now() + 20_000; !await condition();) {
    if (Date.now() > deadline) throw new Error(`never true: ${condition}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}
