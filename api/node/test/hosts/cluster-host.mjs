// Two processes of node:cluster that write a record for each request.
import cluster from 'node:cluster';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { Client } from 'weirlog';

const { WEIRLOG_BOOTSTRAP, WEIRLOG_TOPIC, WEIRLOG_TOKEN_FILE, PORT } = process.env;

if (cluster.isPrimary) {
  const workers = [cluster.fork(), cluster.fork()];
  process.once('SIGTERM', () => workers.forEach((worker) => worker.process.kill('SIGTERM')));
  cluster.on('exit', (_, code) => {
    if (code !== 0) process.exitCode = 1;
  });
} else {
  const client = new Client(WEIRLOG_BOOTSTRAP.split(','), { token: () => readFile(WEIRLOG_TOKEN_FILE, 'utf8') });
  const producer = client.producer();
  const server = createServer(async (request, response) => {
    if (!server.listening) response.setHeader('Connection', 'close');
    try {
      if (request.method === 'POST') await producer.send(WEIRLOG_TOPIC, { value: request.url.split('/').at(-1) });
      response.end();
    } catch (error) {
      response.writeHead(503).end(`${error.outcome} ${error.message}`);
    }
  }).listen(Number(PORT), '127.0.0.1');
  // The process ends only if the client leaves no timer or socket behind.
  process.once('SIGTERM', () => server.close(async () => {
    await client.close();
    cluster.worker.disconnect();
  }));
}
